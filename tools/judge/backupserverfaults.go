package judge

import "pvelens/tools/parse"

var serverJobFaults = map[parse.PBSJobFault]struct{ reason, advice string }{
	parse.PBSRemoteCertificate: {
		"The remote's certificate does not match its fingerprint.",
		"If the certificate was renewed, update the fingerprint under Configuration → Remotes. A publicly trusted certificate needs none.",
	},
	parse.PBSRemoteUnreachable: {
		"The remote could not be reached.",
		"Check that it is running at the job's time, and that its port is open to this server.",
	},
	parse.PBSNoConnection: {
		"The remote could not be reached, or its certificate does not match its fingerprint.",
		"Check that it is running at the job's time, and that its port is open to this server. If its certificate was renewed, update the fingerprint under Configuration → Remotes.",
	},
	parse.PBSNotMounted: {
		"That datastore is on a removable device.",
		"Plug in the device and mount the datastore. Then run the job, unless it runs on mount.",
	},
	parse.PBSAborted: {
		"It was stopped by hand or by a shutdown.",
		"Run the job again. If the server powers off by itself, give its jobs time to finish.",
	},
	parse.PBSRemoteLogin: {
		"A login or permission was refused.",
		"Check that the remote's user or API token is enabled, has not expired, and may access the datastore.",
	},
	parse.PBSDatastoreOwner: {
		"The user backup cannot read a directory in the datastore.",
		"Move foreign files out of the datastore, and give the rest to the user backup.",
	},
}

// explainServerJobFault adds the meaning of a known error.
func (f *Finding) explainServerJobFault(message string) {
	if known, ok := serverJobFaults[parse.PBSJobFaultOf(message)]; ok {
		f.detail(known.reason).remedy(Remedy{Advice: known.advice})
	}
}
