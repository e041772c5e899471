// Command hello-go is an ordinary HTTP server that listens on $PORT. It needs no library of erwik's, and runs
// unchanged in WebAssembly or as a process: erwik run examples/hello-go
package main

import (
	"cmp"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
)

func main() {
	http.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprintf(w, "%s from Go\n", cmp.Or(os.Getenv("GREETING"), "Hello"))
	})
	http.HandleFunc("GET /ask/{service}", func(w http.ResponseWriter, r *http.Request) {
		response, err := http.Get(os.Getenv("ERWIK_NODE") + "/-/call/" + url.PathEscape(r.PathValue("service")) + "/")
		if err != nil {
			log.Print(err)
			http.Error(w, "the call failed", http.StatusInternalServerError)
			return
		}
		defer response.Body.Close()
		w.WriteHeader(response.StatusCode)
		io.Copy(w, response.Body)
	})
	http.HandleFunc("POST /count", func(w http.ResponseWriter, r *http.Request) {
		size, _ := io.Copy(io.Discard, r.Body)
		fmt.Fprintln(w, size)
	})
	host, set := os.LookupEnv("HOST")
	if !set {
		host = "127.0.0.1" // so that other machines cannot bypass the gateway
	}
	log.Print("listening")
	log.Fatal(http.ListenAndServe(net.JoinHostPort(host, cmp.Or(os.Getenv("PORT"), "8080")), nil))
}
