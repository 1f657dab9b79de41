package parse

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A Sensor is one channel of a hardware monitoring chip, or all readings of one GPU.
type Sensor struct {
	Name         string   `json:"sensor"`
	TemperatureC *float64 `json:"temperature_c,omitempty"`
	FanRPM       *int64   `json:"fan_rpm,omitempty"`
	PowerW       *float64 `json:"power_w,omitempty"`
	LoadRatio    *float64 `json:"load_ratio,omitempty"`
}

var (
	sysfsLine     = regexp.MustCompile(`^(/sys/.+)/([a-z]\w*):([^:/]+)$`)
	sensorReading = regexp.MustCompile(`^((temp|fan|power)\d+)_(?:input|average)$`)
	gpuDirectory  = regexp.MustCompile(`^/sys/bus/pci/drivers/([^/]+)/(?:0000:)?([^/]+)`)
)

// sysfsValues groups the lines of grep -H by directory and file name.
func sysfsValues(what string, out []byte) (map[string]map[string]string, []Note, error) {
	if len(out) > 0 && !bytes.HasSuffix(out, []byte("\n")) {
		return nil, nil, errors.New(what + ": the last line is truncated")
	}
	directories := map[string]map[string]string{}
	notes, err := checkLines(what, "FILE:VALUE", out, func(line string) bool {
		m := sysfsLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		if directories[m[1]] == nil {
			directories[m[1]] = map[string]string{}
		}
		directories[m[1]][m[2]] = strings.TrimSpace(m[3])
		return true
	})
	return directories, notes, err
}

// BoardSensors parses board-sensors, in the units of the kernel's hwmon interface. It leaves out
// the cores of Intel CPUs, whose package [ParseNodeSensors] reports.
//
//	/sys/devices/platform/nct6775.656/hwmon/hwmon3/name:nct6798
//	/sys/devices/platform/nct6775.656/hwmon/hwmon3/fan2_input:812
func BoardSensors(out []byte) ([]Sensor, []Note, error) {
	directories, notes, err := sysfsValues("board sensors", out)
	var sensors []Sensor
	uses := map[string]int{}
	for _, directory := range slices.Sorted(maps.Keys(directories)) {
		if strings.Contains(directory, "/coretemp.") {
			continue
		}
		files := directories[directory]
		for _, channel := range channelsOf(files) {
			sensor := Sensor{Name: cmp.Or(files["name"], path.Base(directory)) + " " + cmp.Or(files[channel+"_label"], channel)}
			// Counted before the reading is checked, so that a bad one does not rename the others.
			if uses[sensor.Name]++; uses[sensor.Name] > 1 {
				sensor.Name += fmt.Sprintf(" #%d", uses[sensor.Name])
			}
			if sensor.read(files, channel) {
				sensors = append(sensors, sensor)
			}
		}
	}
	return sensors, notes, err
}

// GPUSensors parses gpu-sensors. A suspended GPU prints nothing.
//
//	/sys/bus/pci/drivers/amdgpu/0000:03:00.0/gpu_busy_percent:12
//	/sys/bus/pci/drivers/amdgpu/0000:03:00.0/hwmon/hwmon4/temp1_input:41000
func GPUSensors(out []byte) ([]Sensor, []Note, error) {
	directories, notes, err := sysfsValues("GPU sensors", out)
	gpus := map[string]map[string]string{}
	for directory, files := range directories {
		if m := gpuDirectory.FindStringSubmatch(directory); m != nil {
			name := m[1] + " " + m[2]
			maps.Copy(files, gpus[name])
			gpus[name] = files
		}
	}
	var sensors []Sensor
	for _, name := range slices.Sorted(maps.Keys(gpus)) {
		gpu := Sensor{Name: name}
		if percent := parseInt(gpus[name]["gpu_busy_percent"]); percent != nil && *percent >= 0 && *percent <= 100 {
			gpu.LoadRatio = new(float64(*percent) / 100)
		}
		for _, channel := range channelsOf(gpus[name]) {
			gpu.read(gpus[name], channel)
		}
		if gpu != (Sensor{Name: name}) {
			sensors = append(sensors, gpu)
		}
	}
	return sensors, notes, err
}

// channelsOf returns the channels that have a reading, such as temp2 and temp10, in that order.
func channelsOf(files map[string]string) (channels []string) {
	for file := range files {
		if m := sensorReading.FindStringSubmatch(file); m != nil {
			channels = append(channels, m[1])
		}
	}
	slices.SortFunc(channels, func(a, b string) int {
		return cmp.Or(cmp.Compare(b[0], a[0]), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	})
	return slices.Compact(channels)
}

// read stores a channel's value, and reports whether it is plausible. An input with nothing
// connected reads as 0, -128 or 127 °C. A fan at 0 rpm is kept, because it may have failed.
func (s *Sensor) read(files map[string]string, channel string) bool {
	value := parseInt(cmp.Or(files[channel+"_average"], files[channel+"_input"]))
	switch {
	case value == nil || *value < 0:
		return false
	case strings.HasPrefix(channel, "temp") && *value > 0 && *value < 125_000:
		s.TemperatureC = new(float64((*value+50)/100) / 10)
	case strings.HasPrefix(channel, "fan") && *value < 65535:
		s.FanRPM = value
	case strings.HasPrefix(channel, "power") && *value > 0 && *value < 100_000e6:
		s.PowerW = new(float64((*value+50_000)/100_000) / 10)
	default:
		return false
	}
	return true
}
