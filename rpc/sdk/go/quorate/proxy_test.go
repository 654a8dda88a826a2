package quorate

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"testing"

	"quorate.invalid/sdk/go/internal/core"
)

// firstRequest returns the dialled address, the method and the credentials of a driver's first request, which goes to a pipe.
func firstRequest(t *testing.T, d *driver) string {
	seen := make(chan string, 1)
	d.nodes[0].transport.DialContext = func(_ context.Context, _, address string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			defer far.Close()
			request := Must(http.ReadRequest(bufio.NewReader(far)))
			seen <- fmt.Sprintf("%s %s %v %v", address, request.Method, request.Header["Proxy-Authorization"], request.Header["Authorization"])
		}()
		return near, nil
	}
	_, _, _ = d.nodes[0].post(t.Context(), &core.Request{Path: "/", TimeoutMs: 60_000}, nil)
	return <-seen
}

func TestAProxySeesNoTokenOfATunnelOrOfLoopback(t *testing.T) {
	t.Setenv("no_proxy", "other.invalid")
	t.Setenv("http_proxy", "http://ann:p%40ss@127.0.0.1:1")
	t.Setenv("https_proxy", "http://ann:p%40ss@127.0.0.1:1")
	for url, expected := range map[string]string{
		"http://node.invalid:2":  "127.0.0.1:1 POST [Basic YW5uOnBAc3M=] [Bearer a]",
		"https://node.invalid:2": "127.0.0.1:1 CONNECT [Basic YW5uOnBAc3M=] []",
		"http://127.0.0.1:2":     "127.0.0.1:2 POST [] [Bearer a]",
	} {
		client := Must(NewClient(Config{URLs: []string{url}, Token: "a", AllowHTTPToken: true, TrustNodes: true}))
		expectEqual(t, firstRequest(t, client.driver), expected)
	}
}
