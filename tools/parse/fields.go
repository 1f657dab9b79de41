package parse

import (
	"cmp"
	"math"
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A structField is a field of a struct that names, in a tag, the key whose value it
// takes: `key:"maxmem"`, or the keys, of which the last one that tells something counts:
// `key:"hostname|name"`. A dot leads into an object of JSON, or a property string:
// `key:"meta.ctime"`. After a comma stands how it is written where its type does not say
// that:
//
//	positive   0 means "not measured"
//	mib        mebibytes, to be made bytes
//	size       8G, to be made bytes
//	bare       the first item of a property string can stand there without its key, as with
//	           any format
//	mac        a MAC; anything else is none
//	whole      each occurrence of the key is one list item, even with blanks or commas
//	required   what has none does not count
type structField struct {
	path, item, format string // item is that of a property string
	index              []int
}

// structFields are the fields of a struct that have a tag, in order and by the keys of text.
type structFields struct {
	all   []structField
	named map[string][]structField
}

var knownStructs sync.Map // structFields by reflect.Type

func fieldsOf(t reflect.Type) structFields {
	if known, ok := knownStructs.Load(t); ok {
		return known.(structFields)
	}
	fields := structFields{named: map[string][]structField{}}
	for _, f := range reflect.VisibleFields(t) {
		if tag, ok := f.Tag.Lookup("key"); ok {
			keys, format, _ := strings.Cut(tag, ",")
			for path := range strings.SplitSeq(keys, "|") {
				key, item, _ := strings.Cut(path, ".")
				field := structField{path, item, format, f.Index}
				fields.all, fields.named[key] = append(fields.all, field), append(fields.named[key], field)
			}
		}
	}
	knownStructs.Store(t, fields)
	return fields
}

// setField stores the text of a key in the fields of a struct that have it, or an item of
// it. known is false where none has, ok where the value cannot be read.
func setField(to any, key, value string) (ok, known bool) {
	v, ok := reflect.ValueOf(to).Elem(), true
	fields := fieldsOf(v.Type()).named[key]
	for _, f := range fields {
		text, there := value, true
		if f.item != "" {
			text, there = itemOf(value, f.item, f.format != "")
		}
		if there {
			ok = setValue(v.FieldByIndex(f.index).Addr().Interface(), text, f.format) && ok
		}
	}
	return ok, len(fields) > 0
}

// setValue reads text into a field. The key of a flag alone means yes; a key with a
// list can repeat. A negative number says that there is none: no size or counter is.
func setValue(at any, value, format string) bool {
	switch at := at.(type) {
	case *string:
		if format == "mac" {
			value = cmp.Or(normalMAC(value), *at)
		}
		*at = value
		return true
	case *bool:
		yes := parseBool(value)
		if value == "" || yes != nil {
			*at = value == "" || *yes
		}
		return value == "" || yes != nil
	case **bool:
		return set(at, parseBool(value))
	case **int:
		n := smallInt(parseInt(value))
		return n != nil && *n <= 0 && format == "positive" || set(at, n)
	case **int64:
		n := parseInt(value)
		switch format {
		case "mib":
			n = parseSize(value + "M")
		case "size":
			n = parseSize(value)
		}
		return n != nil && (*n < 0 || *n == 0 && format == "positive") || set(at, n)
	case **float64:
		f := parseFloat(value)
		return f != nil && *f < 0 || set(at, f)
	case **time.Time:
		set(at, cmp.Or(unixSeconds(parseInt(value)), zonedTime(value)))
		return true
	case *[]string:
		if format == "whole" {
			*at = append(*at, value)
			return true
		}
		if list := splitSet(value); *at == nil {
			*at = list
		} else {
			*at = append(*at, list...)
		}
		return true
	case *[]int:
		return setVMIDs(at, value)
	case *[]Option:
		*at = splitOptions(value, "")
		return true
	case *netip.Addr:
		addr, err := netip.ParseAddr(value)
		*at = addr
		return err == nil
	case interface{ set(string) bool }:
		return at.set(value)
	}
	panic("no text is read into such a field")
}

// set stores a value that could be read and reports whether it could.
func set[T any](to **T, value *T) bool {
	if value != nil {
		*to = value
	}
	return value != nil
}

// Option is one item of a Proxmox property string such as
// local:101/disk.raw,size=8G,backup=1. Key is empty for the bare first item.
type Option struct{ Key, Value string }

func (o Option) String() string { return o.Key + o.between() + o.Value }

func (o Option) between() string {
	if strings.HasPrefix(o.Key, "lxc.") {
		return ": "
	}
	return "="
}

// CleanWith cleans it as one text: by its key a value is known as a secret.
func (o *Option) CleanWith(clean func(string) string) {
	if o.Value == "" { // cleaning would trim the separator
		o.Key = clean(o.Key)
		return
	}
	o.Key, o.Value, _ = strings.Cut(clean(o.String()), o.between())
}

// MarshalText makes one text of it in JSON.
func (o Option) MarshalText() ([]byte, error) { return []byte(o.String()), nil }

// IsOn reports whether an option is among those given, and on.
func IsOn(options []Option, key string) bool {
	return slices.ContainsFunc(options, func(o Option) bool {
		on := parseBool(o.Value)
		return o.Key == key && on != nil && *on
	})
}

// splitOptions splits a property string. bare is the key that the item without
// one stands for, as the first item of a disk stands for its volume. A path
// with = inside is no key.
func splitOptions(value, bare string) []Option {
	var options []Option
	for part := range strings.SplitSeq(value, ",") {
		part = strings.TrimSpace(part)
		if part == "" {
			continue
		}
		key, val, ok := strings.Cut(part, "=")
		if key = strings.TrimSpace(key); !ok || strings.ContainsAny(key, "/:; ") {
			key, val = bare, part
		}
		options = append(options, Option{Key: key, Value: strings.TrimSpace(val)})
	}
	return options
}

// setOptions stores a property string in a struct and returns the items that have
// no field there, or whose value cannot be read.
func setOptions(to any, value, bare string) (rest []Option) {
	for _, o := range splitOptions(value, bare) {
		if ok, known := setField(to, o.Key, o.Value); !ok || !known || o.Value == "" {
			rest = append(rest, o)
		}
	}
	return rest
}

// itemOf returns an item of a property string; bare says that the one without a key is
// this one.
func itemOf(value, key string, bare bool) (text string, ok bool) {
	for _, o := range splitOptions(value, "") {
		if o.Key == key || bare && o.Key == "" {
			return o.Value, true
		}
	}
	return "", false
}

// splitList splits a Proxmox list: ; , blank, tab and NUL separate, empty parts
// are dropped.
func splitList(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(";, \t\r\n\x00", r) })
}

// splitSet is splitList without repetitions, in the order first seen.
func splitSet(value string) []string {
	set := []string{}
	for _, s := range splitList(value) {
		set = appendOnce(set, s)
	}
	return set
}

// setVMIDs stores a list of VMIDs; what is no number makes it fail, the numbers
// are kept.
func setVMIDs(to *[]int, value string) bool {
	all := true
	for _, s := range splitList(value) {
		if n := guestNumber(parseInt(s)); n != nil {
			*to = append(*to, *n)
		} else {
			all = false
		}
	}
	return all
}

// parseInt reads a number of 64 bits, also as Perl writes large ones, 1.5e+15, and those
// that it computed, 4.6.
func parseInt(s string) *int64 {
	if n, err := strconv.ParseInt(strings.TrimSpace(s), 10, 64); err == nil {
		return &n
	}
	return toInt(parseFloat(s))
}

// toInt rounds; nil beyond 64 bits.
func toInt(f *float64) *int64 {
	if f == nil || math.Abs(*f) >= 1<<63 {
		return nil
	}
	return new(int64(math.Round(*f)))
}

// unixSeconds returns a time in UTC; absent, 0 and negative are nil: nothing on a
// node happened in 1970.
func unixSeconds(n *int64) *time.Time {
	const lastSecond = 253402300799 // of the year 9999
	if n == nil || *n <= 0 || *n > lastSecond {
		return nil
	}
	return new(time.Unix(*n, 0).UTC())
}

// parseFloat reads a decimal number; nil if it is none, which for Go hexadecimal ones and
// infinity are.
func parseFloat(s string) *float64 {
	if s = strings.TrimSpace(s); s == "" || strings.Trim(s, "+-.eE0123456789") != "" {
		return nil
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil {
		return nil
	}
	return &f
}

// parseBool reads a flag as Proxmox does (1, on, yes, true and 0, off, no,
// false, in any letter case); nil if it is none.
func parseBool(s string) *bool {
	switch strings.ToLower(strings.TrimSpace(s)) {
	case "1", "on", "yes", "true":
		return new(true)
	case "0", "off", "no", "false":
		return new(false)
	}
	return nil
}

// parseSize reads a Proxmox disk size such as 8G, 512M, 1.5T or plain bytes;
// units are powers of 1024; nil if it is none.
func parseSize(s string) *int64 {
	m := sizeText.FindStringSubmatch(strings.ToUpper(strings.TrimSpace(s)))
	if m == nil || parseFloat(m[1]) == nil {
		return nil
	}
	return toInt(new(math.Ldexp(*parseFloat(m[1]), 10*strings.Index(" KMGTP", m[2]))))
}

var sizeText = regexp.MustCompile(`^([\d.]+)([KMGTP]?)$`)

// smallInt drops what is no int of 32 bits.
func smallInt(n *int64) *int {
	if n == nil || *n < -1<<31 || *n >= 1<<31 {
		return nil
	}
	return new(int(*n))
}

// positive drops the zero with which several programs say "not measured".
func positive(n *int64) *int64 {
	if n == nil || *n <= 0 {
		return nil
	}
	return n
}

// share makes a share, 0..1, of a percentage.
func share(percent *float64) *float64 {
	if percent == nil || *percent < 0 {
		return nil
	}
	return new(*percent / 100)
}

// parsePrefix reads an address with the length of its network, 10.0.0.1/24. A missing or
// impossible length is the whole address; an IPv6 zone is dropped, an IPv4-mapped address
// is IPv4. What is no address is the zero Prefix.
func parsePrefix(s string) netip.Prefix {
	text, length, _ := strings.Cut(s, "/")
	a, err := netip.ParseAddr(strings.TrimSpace(text))
	if err != nil {
		return netip.Prefix{}
	}
	a = a.WithZone("").Unmap()
	bits, err := strconv.Atoi(length)
	if err != nil || bits < 0 || bits > a.BitLen() {
		bits = a.BitLen()
	}
	return netip.PrefixFrom(a, bits)
}

var macAddress = regexp.MustCompile(`^([0-9a-f]{2}:){5}[0-9a-f]{2}$`)

// normalMAC returns a MAC in lower case with colons; what is no MAC of six
// bytes, and the all-zero one of loopbacks, is "".
func normalMAC(s string) string {
	s = strings.ReplaceAll(strings.ToLower(strings.TrimSpace(s)), "-", ":")
	if !macAddress.MatchString(s) || s == "00:00:00:00:00:00" {
		return ""
	}
	return s
}
