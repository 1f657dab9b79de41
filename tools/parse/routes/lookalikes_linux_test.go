package routes

import (
	"bytes"
	"testing"
)

const nginxLookalikes = `-- etc/nginx/nginx.conf --
server {
	set $a PLANTED;
	fastcgi_param db_pass $a;
	set $b PLANTED;
	proxy_set_header x_proxy_pass $b;
	# proxy_pass $b;
	try_files $uri # the old one was P@PLANTED
		=404;
	try_files "/a @PLANTED" =404;
	try_files $uri "@app";
	add_header X "a;server PLANTED ";
	proxy_pass "http://a/x?q=1;server PLANTED ";
	proxy_pass 'http://a/x?q={server PLANTED ';
	set $c "http://a/x;server PLANTED ";
	proxy_pass $c;
	set $server "a;server PLANTED ";
	include "a;server PLANTED ";
	server_name "a ;server PLANTED ";
	location "/ {server PLANTED " { }
	server_name last.test;
}
`

const traefikLookalikes = `-- etc/traefik/dynamic.yml --
api_keys:
  PLANTED:
    user: x
note.txt: |
  service: PLANTED
http:
  middlewares:
    a:
      "my note": !!str >-
        service: PLANTED
      notes:
        - |
          service: PLANTED
        - text: |2 # indented
            PLANTED:
      quoted: "a
        service: PLANTED
        b"
  routers:
    r:
      rule: Host(` + "`last.test`" + `)
`

func TestTextThatResemblesARouteStaysOnTheHost(t *testing.T) {
	for program, archive := range map[string]string{"nginx": nginxLookalikes, "traefik": traefikLookalikes} {
		for _, commands := range [][]string{fromNode, fromInside} {
			out := install(t, program, archive).send(t, commands)
			if bytes.Contains(out, []byte("PLANTED")) || !bytes.Contains(out, []byte("last.test")) {
				t.Errorf("%s, %s: want the last site and no secret: %q", program, commands[0], out)
			}
		}
	}
}
