package medium

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/operate/carry/envelope"
)

// maxLine bounds a step, in bytes.
const maxLine = 1 << 20

// Lend returns the [Visit] of a running node.
func Lend(client *apiclient.Client) Visit {
	return func(ctx context.Context, m Medium, request api.CarryRequest, progress func(api.CarryProgress)) (api.CarryReport, error) {
		body, err := json.Marshal(request)
		if err != nil {
			return api.CarryReport{}, err
		}
		response, err := client.Open(ctx, apiclient.Request{
			Method: http.MethodPost, Path: visitPath, Body: bytes.NewReader(body), ContentType: "application/json",
		})
		if err != nil {
			return api.CarryReport{}, err
		}
		defer response.Body.Close()
		return follow(ctx, client, bufio.NewReaderSize(response.Body, maxLine), m, progress)
	}
}

func follow(ctx context.Context, client *apiclient.Client, steps *bufio.Reader, m Medium, progress func(api.CarryProgress)) (api.CarryReport, error) {
	for {
		s, data, err := readStep(steps)
		switch {
		case err != nil:
			return api.CarryReport{}, fmt.Errorf("the connection to the node has ended: %w", err)
		case s.Report != nil && s.Error != "":
			return *s.Report, errors.New(s.Error)
		case s.Report != nil:
			return *s.Report, nil
		case s.Progress != nil:
			progress(*s.Progress)
		default:
			if err := sendReply(ctx, client, s.ID, perform(m, s, data)); err != nil {
				return api.CarryReport{}, err
			}
		}
	}
}

func readStep(steps *bufio.Reader) (s step, data []byte, err error) {
	line, err := steps.ReadSlice('\n')
	if err != nil {
		return s, nil, err
	}
	if err := json.Unmarshal(line, &s); err != nil {
		return s, nil, err
	}
	if s.Size < 0 || s.Size > envelope.MaxFile {
		return s, nil, fmt.Errorf("a file of %d bytes", s.Size)
	}
	if s.Operation == opWrite {
		data = make([]byte, s.Size)
		_, err = io.ReadFull(steps, data)
	}
	return s, data, err
}

func perform(m Medium, s step, data []byte) reply {
	switch s.Operation {
	case opList:
		names, err := m.List()
		return reply{[]byte(strings.Join(names, "\n")), err}
	case opRead:
		data, err := m.Read(s.Name, s.Size)
		return reply{data, err}
	case opWrite:
		return reply{err: m.Write(s.Name, data)}
	case opRemove:
		return reply{err: m.Remove(s.Name)}
	case opSync:
		return reply{err: m.Sync()}
	}
	return reply{err: fmt.Errorf("the command does not know the operation %.50q; use the release of the node", s.Operation)}
}

func sendReply(ctx context.Context, client *apiclient.Client, id string, r reply) error {
	query := url.Values{"step": {id}}
	if r.err != nil {
		query.Set("error", fmt.Sprintf("%.1000s", r.err))
	}
	if errors.Is(r.err, ErrFull) {
		query.Set("full", "true")
	}
	response, err := client.Open(ctx, apiclient.Request{
		Method: http.MethodPost, Path: replyPath, Query: query, Body: bytes.NewReader(r.data), ContentType: bytesType,
	})
	if err != nil {
		return err
	}
	return response.Body.Close()
}
