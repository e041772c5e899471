package services

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"testing"
	"time"
)

// TestAPIStatusKeepsEveryField fails if Status gets a field that the API lacks.
func TestAPIStatusKeepsEveryField(t *testing.T) {
	var full Status
	fill(reflect.ValueOf(&full).Elem())
	for _, st := range []*Status{{}, &full} {
		want, wantErr := json.Marshal(st)
		got, err := json.Marshal(apiStatus(st))
		if err := errors.Join(err, wantErr); err != nil || !bytes.Equal(got, want) {
			t.Errorf("got %s, want %s: %v", got, want, err)
		}
	}
}

// fill sets all exported fields to values other than zero.
func fill(v reflect.Value) {
	switch kind := v.Kind(); {
	case !v.CanSet():
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1, 0)))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i))
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case kind == reflect.Map:
		v.Set(reflect.ValueOf(map[string]string{"a": "b"}))
	case kind == reflect.Bool:
		v.SetBool(true)
	default:
		v.Set(reflect.ValueOf('1').Convert(v.Type())) // a string, a number, or a byte of valid JSON
	}
}
