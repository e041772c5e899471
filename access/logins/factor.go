// This file makes and checks the codes of a second factor: those of an authenticator app (TOTP, RFC 6238, with
// six digits and steps of 30 seconds), and recovery codes. It stores nothing. Each right code has an ID that does not
// reveal it, by which the caller lets it work only once.

package logins

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"image/png"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/pquerna/otp"
	"github.com/pquerna/otp/hotp"
	"golang.org/x/text/unicode/norm"
)

const (
	stepSeconds = 30
	secretBytes = 20
	// A recovery code has 120 random bits, so that a plain hash protects it.
	recoveryCodes, recoveryLetters = 10, 24
	qrPixels                       = 264
)

// NewAppSecret returns the secret of an app, as a person would type it.
func NewAppSecret() string {
	secret := make([]byte, secretBytes)
	rand.Read(secret) // never fails
	return base32.StdEncoding.EncodeToString(secret)
}

// AppQR returns the PNG image from which an app reads a secret, and under which names to show it.
func AppQR(site, account, secret string) ([]byte, error) {
	site = strings.ReplaceAll(fmt.Sprintf("%.40s", site), ":", " ") // a colon ends the site in the label
	query := "secret=" + secret + "&issuer=" + strings.ReplaceAll(url.QueryEscape(site), "+", "%20")
	key, err := otp.NewKeyFromURL("otpauth://totp/" + url.PathEscape(site+":"+account) + "?" + query)
	if err != nil {
		return nil, err
	}
	picture, err := key.Image(qrPixels, qrPixels)
	if err != nil {
		return nil, err
	}
	var encoded bytes.Buffer
	err = png.Encode(&encoded, picture)
	return encoded.Bytes(), err
}

// MatchApp checks the code of an app. For clocks that differ, the steps before and after now count too.
func MatchApp(secret, typed string, now time.Time) (id string, right bool) {
	if secret == "" {
		return "", false
	}
	present := uint64(now.Unix() / stepSeconds)
	for _, step := range []uint64{present, present - 1, present + 1} {
		if hotp.Validate(normal(typed), step, secret) {
			return hash(fmt.Sprint(secret, " ", step)), true
		}
	}
	return "", false
}

// NewRecoveryCodes returns codes to show once, and their IDs to store.
func NewRecoveryCodes() (codes, ids []string) {
	for range recoveryCodes {
		letters := strings.ToLower(rand.Text()[:recoveryLetters])
		var groups []string
		for group := range slices.Chunk([]byte(letters), 4) {
			groups = append(groups, string(group))
		}
		codes = append(codes, strings.Join(groups, "-"))
		ids = append(ids, hash(letters))
	}
	return codes, ids
}

// MatchRecovery checks a recovery code against the stored IDs.
func MatchRecovery(ids []string, typed string) (id string, right bool) {
	id = hash(normal(typed))
	return id, slices.Contains(ids, id)
}

// normal drops what people add in typing, and turns full-width digits into plain ones.
func normal(typed string) string {
	return strings.Map(func(r rune) rune {
		if r == '-' || unicode.IsSpace(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKC.String(typed))
}

func hash(text string) string { return fmt.Sprintf("%.16x", sha256.Sum256([]byte(text))) }
