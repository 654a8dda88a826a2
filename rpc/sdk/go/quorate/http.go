package quorate

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"quorate.invalid/sdk/go/internal/core"
)

const (
	responseBytesMax   = 64 << 20
	headerBytesMax     = 64 << 10
	idleConnectionsMax = 256
	// idleTimeout is short because a firewall may drop an idle connection without notice.
	idleTimeout = 15 * time.Second
	// connectTimeout ends an attempt to connect that has outlived its request.
	connectTimeout = time.Minute
	// millisecondsMax is the longest time that fits a [time.Duration].
	millisecondsMax = (1<<63 - 1) / 1_000_000
)

// Secret is a token or a passphrase. Printing, logging or encoding it does not reveal it, unless it is within an unexported
// field of the printed value, where the package fmt calls no methods.
type Secret string

// Format prints a placeholder.
func (Secret) Format(out fmt.State, _ rune) { fmt.Fprint(out, "[secret]") }

// MarshalText returns a placeholder.
func (s Secret) MarshalText() ([]byte, error) { return fmt.Append(nil, s), nil }

// Node is a node with its own credentials.
type Node struct {
	URL   string      // The URL of the node's API.
	Token Secret      // The API token, if the node requires one.
	TLS   *tls.Config // The certificate authorities and the client certificate for https.
}

// endpoint has the connections to one node.
type endpoint struct {
	url       string
	header    http.Header
	transport *http.Transport
}

func newEndpoint(node Node) (*endpoint, error) {
	if _, err := url.Parse(node.URL); err != nil {
		return nil, newError(ErrInvalidInput, "a node's URL is invalid: %w", err)
	}
	e := &endpoint{strings.TrimRight(node.URL, "/"), http.Header{}, &http.Transport{
		DialContext:            (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:        node.TLS.Clone(),
		TLSHandshakeTimeout:    connectTimeout,
		DisableCompression:     true,
		MaxIdleConnsPerHost:    idleConnectionsMax,
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: headerBytesMax,
	}}
	if token := strings.TrimSpace(string(node.Token)); token != "" {
		if strings.ContainsFunc(token, func(c rune) bool { return c < ' ' || c > '~' }) {
			return nil, newError(ErrInvalidInput, "an API token contains characters that HTTP does not allow")
		}
		e.header.Set("Authorization", "Bearer "+token)
	}
	return e, e.selectProxy()
}

// selectProxy applies the core's rules, which differ from those of net/http.
func (e *endpoint) selectProxy() error {
	variables := object{}
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		if strings.HasSuffix(strings.ToLower(name), "_proxy") || name == "REQUEST_METHOD" {
			variables[name] = value
		}
	}
	proxy, err := offline[*struct {
		Host, Authorization string
		Port                json.Number
	}]("proxy", object{"url": e.url, "variables": variables})
	if proxy == nil {
		return err
	}
	e.transport.Proxy = http.ProxyURL(&url.URL{Scheme: "http", Host: net.JoinHostPort(proxy.Host, proxy.Port.String())})
	if proxy.Authorization != "" {
		e.transport.ProxyConnectHeader = http.Header{"Proxy-Authorization": {proxy.Authorization}}
		if strings.HasPrefix(e.url, "http://") {
			e.header.Set("Proxy-Authorization", proxy.Authorization)
		}
	}
	return nil
}

// post sends a request once. A bare transport follows no redirects, and never repeats a POST that it has written.
func (e *endpoint) post(ctx context.Context, effect *core.Request, body []byte) (int, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(min(effect.TimeoutMs, millisecondsMax))*time.Millisecond)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url+effect.Path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	request.Header = e.header.Clone()
	request.Header.Set("Content-Type", effect.ContentType)
	response, err := e.transport.RoundTrip(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusSwitchingProtocols {
		// The deadline would not apply to the body.
		return 0, nil, errors.New("the server switched to another protocol")
	}
	content, err := readAtMost(response.Body, responseBytesMax)
	return response.StatusCode, content, err
}
