package format

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha512"
	"encoding/hex"
	"math/rand/v2"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"

	"github.com/erwik/erwik/internal/lib/testsize"
)

// awkwardPoints are encodings that implementations of Ed25519 treat differently: points
// of small order in all encodings, and y of p and above. See "Taming the many EdDSAs"
// (Chalkias, Garillot and Nikolaenko, 2020).
var awkwardPoints = []string{
	"0100000000000000000000000000000000000000000000000000000000000000", // the neutral point
	"0100000000000000000000000000000000000000000000000000000000000080", // the same, x = -0
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", // y = p+1
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", // order 2
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
	"0000000000000000000000000000000000000000000000000000000000000000", // order 4
	"0000000000000000000000000000000000000000000000000000000000000080",
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", // y = p
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05", // order 8
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
	"0200000000000000000000000000000000000000000000000000000000000000", // not on the curve
	"f0ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", // y = p+3
}

// awkwardScalars are 0, 1, the order of the group less one, the order, one
// more than it, and all bits.
var awkwardScalars = []string{
	"0000000000000000000000000000000000000000000000000000000000000000",
	"0100000000000000000000000000000000000000000000000000000000000000",
	"ecd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010",
	"edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010",
	"eed3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010",
	"ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
}

// sameAsStandard fails if SignedBy and the standard library differ. It returns the common
// result.
func sameAsStandard(t *testing.T, key, message, signature []byte) bool {
	t.Helper()
	want := ed25519.Verify(key, message, signature)
	id, sig := NodeID(key), (*[ed25519.SignatureSize]byte)(signature)
	buf := Buffers{signed: message}
	for range 2 { // the second time with the expanded key
		if got := buf.signedBy(id, sig); got != want {
			t.Fatalf("signedBy returns %v, crypto/ed25519 %v: key %x, message %x, signature %x", got, want, key, message, signature)
		}
	}
	if got := SignedBy(id, message, sig); got != want {
		t.Fatalf("SignedBy returns %v, crypto/ed25519 %v: key %x, message %x, signature %x", got, want, key, message, signature)
	}
	return want
}

// SignedBy accepts exactly the signatures that the standard library accepts.
func TestSignedByLikeStandardLibrary(t *testing.T) {
	random := rand.NewChaCha8([32]byte{1})
	bytesOf := func(n int) []byte {
		b := make([]byte, n)
		_, _ = random.Read(b)
		return b
	}
	var points, scalars [][]byte
	for _, p := range awkwardPoints {
		b, _ := hex.DecodeString(p)
		points = append(points, b)
	}
	for _, s := range awkwardScalars {
		b, _ := hex.DecodeString(s)
		scalars = append(scalars, b)
	}
	accepted, refused := 0, 0
	count := func(ok bool) {
		if ok {
			accepted++
		} else {
			refused++
		}
	}
	messages := testsize.Pick(t, 1, 16)
	// Keys and R of small order: with S = 0 some messages pass.
	for _, key := range points {
		for _, r := range points {
			for _, s := range scalars {
				for range messages {
					count(sameAsStandard(t, key, bytesOf(8), bytes.Join([][]byte{r, s}, nil)))
				}
			}
		}
	}
	if accepted < 100*messages/16 || refused < 1000*messages/16 {
		t.Fatalf("of the awkward signatures %d were accepted and %d refused: they try nothing", accepted, refused)
	}
	// Correct signatures, and variants of them: one bit changed, an awkward R or key, and S
	// beyond the order.
	accepted, refused = 0, 0
	keys := testsize.Pick(t, 10, 300)
	for range keys {
		private := ed25519.NewKeyFromSeed(bytesOf(32))
		key, message := []byte(private.Public().(ed25519.PublicKey)), bytesOf(int(random.Uint64()%300)+1)
		signature := ed25519.Sign(private, message)
		count(sameAsStandard(t, key, message, signature))
		for _, changed := range [][]byte{key, message, signature} {
			i := random.Uint64() % uint64(len(changed)*8)
			changed[i/8] ^= 1 << (i % 8)
			count(sameAsStandard(t, key, message, signature))
			changed[i/8] ^= 1 << (i % 8)
		}
		for _, p := range points {
			count(sameAsStandard(t, p, message, signature))
			count(sameAsStandard(t, key, message, append(bytes.Clone(p), signature[32:]...)))
		}
		for _, s := range scalars {
			count(sameAsStandard(t, key, message, append(bytes.Clone(signature[:32]), s...)))
		}
		carry, over := 0, bytes.Clone(signature)
		order, _ := hex.DecodeString(awkwardScalars[3])
		for i := range order { // S + L, another encoding of the same scalar
			carry += int(over[32+i]) + int(order[i])
			over[32+i] = byte(carry)
			carry >>= 8
		}
		count(sameAsStandard(t, key, message, over))
		count(sameAsStandard(t, bytesOf(32), message, bytesOf(64)))
	}
	if accepted < keys || refused < keys*40 {
		t.Fatalf("%d accepted, %d refused", accepted, refused)
	}
}

func BenchmarkSignedBy(b *testing.B) {
	private := ed25519.NewKeyFromSeed(make([]byte, 32))
	key, message := private.Public().(ed25519.PublicKey), make([]byte, 200)
	sig := [ed25519.SignatureSize]byte(ed25519.Sign(private, message))
	b.Run("here", func(b *testing.B) {
		for b.Loop() {
			if !SignedBy(NodeID(key), message, &sig) {
				b.Fatal("refused")
			}
		}
	})
	b.Run("standard", func(b *testing.B) {
		for b.Loop() {
			if !ed25519.Verify(key, message, sig[:]) {
				b.Fatal("refused")
			}
		}
	})
}

// Keys and R have a part of small order. Batch verification, or verification with the
// cofactor, would accept other signatures.
func TestSignedByMixedKeys(t *testing.T) {
	random := rand.NewChaCha8([32]byte{7})
	scalarOf := func() *scalar.Scalar {
		var b [64]byte
		_, _ = random.Read(b[:])
		s, err := scalar.NewFromBytesModOrderWide(b[:])
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	order8, _ := hex.DecodeString(awkwardPoints[10])
	compressed, err := curve.NewCompressedEdwardsYFromBytes(order8)
	if err != nil {
		t.Fatal(err)
	}
	var torsion [8]curve.EdwardsPoint // the group of small order
	torsion[0].Identity()
	if _, err := torsion[1].SetCompressedY(compressed); err != nil {
		t.Fatal(err)
	}
	for i := 2; i < 8; i++ {
		torsion[i].Add(&torsion[i-1], &torsion[1])
	}
	// encode returns s times the base point, plus a point of small order.
	encode := func(s *scalar.Scalar, by int) []byte {
		var p curve.EdwardsPoint
		var out curve.CompressedEdwardsY
		p.MulBasepoint(curve.ED25519_BASEPOINT_TABLE, s)
		out.SetEdwardsPoint(p.Add(&p, &torsion[by]))
		return out[:]
	}
	accepted, refused := 0, 0
	secrets := testsize.Pick(t, 3, 30)
	for range secrets {
		secret := scalarOf()
		for i := range torsion {
			key := encode(secret, i)
			for j := range 2 * len(torsion) {
				nonce, message := scalarOf(), []byte{byte(random.Uint64())}
				r := encode(nonce, j%len(torsion))
				sum := sha512.Sum512(bytes.Join([][]byte{r, key, message}, nil))
				k, err := scalar.NewFromBytesModOrderWide(sum[:])
				if err != nil {
					t.Fatal(err)
				}
				var s scalar.Scalar
				var spelled [32]byte
				s.Add(s.Mul(k, secret), nonce)
				if err := s.ToBytes(spelled[:]); err != nil {
					t.Fatal(err)
				}
				if sameAsStandard(t, key, message, append(r, spelled[:]...)) {
					accepted++
				} else {
					refused++
				}
			}
		}
	}
	if accepted < 100*secrets/30 || refused < 1000*secrets/30 {
		t.Fatalf("%d accepted, %d refused", accepted, refused)
	}
}
