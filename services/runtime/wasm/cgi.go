package wasm

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/textproto"
	"strconv"
	"strings"
	"testing/fstest"
	"time"

	"github.com/tetratelabs/wazero"
)

const (
	// maxBody bounds the input and the output of a CGI program, in bytes.
	maxBody = 8 << 20
	// overtime lets the node report a timeout before the process ends over it.
	overtime = 500 * time.Millisecond
)

var errTooLarge = fmt.Errorf("a CGI program reads and writes bodies of at most %d MiB", maxBody>>20)

// cgi runs a new instance of a module for each request (RFC 3875).
type cgi struct {
	*Module
	stuck chan<- error // only the end of the process stops an instance
}

func (c cgi) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := readBody(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusRequestEntityTooLarge)
		return
	}
	if strings.ContainsRune(r.URL.Path, 0) {
		http.Error(w, "the path contains a NUL", http.StatusBadRequest)
		return
	}
	var out output
	config := withRequest(c.config, r, len(body)).WithStdin(bytes.NewReader(body)).WithStdout(&out).
		WithFSConfig(c.files.WithFSMount(callFS{&c.host, r}, "/call"))
	watchdog := time.AfterFunc(c.host.Timeout+overtime, func() {
		c.stuck <- fmt.Errorf("a call exceeded the timeout of %s", c.host.Timeout)
	})
	err = c.run(config)
	watchdog.Stop()
	switch {
	case out.overflow:
		err = errTooLarge
	case err != nil:
		err = c.summary(err)
	default:
		err = respond(w, out.data)
	}
	if err != nil {
		fmt.Fprintf(c.host.Log, "%s %s: %v\n", r.Method, r.URL.EscapedPath(), err)
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func readBody(from io.Reader) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(from, maxBody+1))
	if len(body) > maxBody {
		return nil, errTooLarge
	}
	return body, err
}

func withRequest(config wazero.ModuleConfig, r *http.Request, length int) wazero.ModuleConfig {
	for _, v := range [][2]string{
		{"GATEWAY_INTERFACE", "CGI/1.1"}, {"SERVER_PROTOCOL", "HTTP/1.1"}, {"REQUEST_METHOD", r.Method},
		{"PATH_INFO", r.URL.Path}, {"QUERY_STRING", r.URL.RawQuery}, {"HTTP_HOST", r.Host},
		{"CONTENT_LENGTH", strconv.Itoa(length)}, {"CONTENT_TYPE", r.Header.Get("Content-Type")},
		{"REMOTE_ADDR", r.Header.Get("X-Forwarded-For")},
	} {
		config = config.WithEnv(v[0], v[1])
	}
	for name, values := range r.Header {
		if !strings.Contains(name, "_") { // it could pass for a header that the gateway has set
			config = config.WithEnv("HTTP_"+strings.ToUpper(strings.ReplaceAll(name, "-", "_")), strings.Join(values, ", "))
		}
	}
	return config
}

// output collects what a program prints, up to maxBody.
type output struct {
	data     []byte
	overflow bool
}

func (o *output) Write(p []byte) (int, error) {
	if len(o.data)+len(p) > maxBody {
		o.overflow = true
		return 0, errTooLarge
	}
	o.data = append(o.data, p...)
	return len(p), nil
}

// respond sends a program's output, or nothing if that is no CGI response.
func respond(w http.ResponseWriter, printed []byte) error {
	rest := bytes.NewReader(printed)
	in := bufio.NewReaderSize(rest, 256)
	header, err := textproto.NewReader(in).ReadMIMEHeader()
	if err != nil {
		return errors.New("a CGI program must print headers and an empty line before its body")
	}
	status := http.StatusOK
	if code, _, _ := strings.Cut(header.Get("Status"), " "); code != "" {
		if status, _ = strconv.Atoi(code); status < 200 || status > 599 {
			return errors.New("the program's Status is not between 200 and 599")
		}
	} else if header.Get("Location") != "" {
		status = http.StatusFound
	}
	header.Del("Status")
	header.Set("Content-Length", strconv.Itoa(in.Buffered()+rest.Len()))
	maps.Copy(w.Header(), header)
	w.WriteHeader(status)
	w.Write(printed[len(printed)-in.Buffered()-rest.Len():])
	return nil
}

// callFS is the folder /call. Opening SERVICE/PATH in it sends a GET request, and yields the body of a success.
type callFS struct {
	host   *Host
	parent *http.Request
}

func (f callFS) Open(name string) (fs.File, error) {
	if name == "." {
		return fstest.MapFS{}.Open(name)
	}
	body, err := f.get(name)
	if err != nil {
		fmt.Fprintf(f.host.Log, "open /call/%s: %v\n", name, err)
		return nil, err
	}
	return fstest.MapFS{"body": {Data: body}}.Open("body")
}

func (f callFS) get(name string) ([]byte, error) {
	r, err := http.NewRequest(http.MethodGet, "/"+name, nil)
	if err != nil {
		return nil, err
	}
	response, err := f.host.Call(f.parent, r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := readBody(response.Body)
	if response.StatusCode/100 != 2 {
		return nil, fmt.Errorf("%s: %.200s", response.Status, bytes.TrimSpace(body))
	}
	return body, err
}
