#include "functions/full_text/tokenizer.h"

#include <unicode/uchar.h>

#include "common/stop_point.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

/// Each scanning method tries to match one kind of token that begins or continues at a byte offset.
class Tokenizer {
  public:
    explicit Tokenizer(std::string_view text) : text_(text) {}

    std::vector<Token> all() && {
        while (start_ < text_.size()) {
            stop_point();
            const Found found = token(start_);
            tokens_.push_back({found.kind, text_.substr(start_, found.end - start_)});
            if (found.kind == kUrl) {
                add({kHost, text_.find('/', start_)});
                add({kUrlPath, found.end});
            } else if (tokens_.back().has_parts()) {
                add_parts(found.end);
            } else {
                start_ = found.end;
            }
        }
        return std::move(tokens_);
    }
    bool is_alphanumeric(std::size_t at) const { return is_digit(at) || is_letter(at); }

  private:
    using enum TokenKind;
    using Place = std::size_t;
    struct Found {
        TokenKind kind = kNone;
        Place end = 0;
        explicit operator bool() const { return kind != kNone; }
    };

    char byte(Place at) const { return at < text_.size() ? text_[at] : '\0'; }
    UChar32 beyond_ascii(Place at) const {
        return byte(at) & 0x80 ? static_cast<UChar32>(next_character(text_, at)) : 0;
    }
    bool is(Place at, std::string_view any) const { return any.find(byte(at)) != any.npos; }
    bool is_digit(Place at) const { return byte(at) >= '0' && byte(at) <= '9'; }
    bool is_latin(Place at) const { return (byte(at) | 0x20) >= 'a' && (byte(at) | 0x20) <= 'z'; }
    bool is_plain(Place at) const { return is_latin(at) || is_digit(at); }
    bool is_letter(Place at) const {
        const UChar32 code = beyond_ascii(at);
        return code ? u_isUAlphabetic(code) || u_isdigit(code) : is_latin(at);
    }
    bool is_mark(Place at) const { return U_GET_GC_MASK(beyond_ascii(at)) & U_GC_M_MASK; }
    Place skip(Place at, const auto& fits) const {
        for (WorkCounter work; at < text_.size() && fits(at); work.add())
            at += utf8_length(text_[at]);
        return at;
    }
    Place digits(Place from) const {
        return skip(from, [&](Place at) { return is_digit(at); });
    }
    Place latin(Place from) const {
        return skip(from, [&](Place at) { return is_latin(at); });
    }

    void add(Found found) {
        tokens_.push_back({found.kind, text_.substr(start_, found.end - start_)});
        start_ = found.end;
    }
    void add_parts(Place end) {
        while (start_ < end) {
            const Found part = word(start_);
            add({part.kind == kAsciiWord ? kAsciiPart
                 : part.kind == kWord    ? kPart
                                         : kNumPart,
                 part.end});
            if (byte(start_) == '-' && is_alphanumeric(start_ + 1)) add({kBlank, start_ + 1});
        }
    }

    Found token(Place at) {
        if (const Found found = byte(at) == '<' ? tag(at) : in_script_ ? Found() : outside_tags(at))
            return found;
        return {kBlank, skip(at + utf8_length(byte(at)), [&](Place next) {
                    return byte(next) != '<' &&
                           (in_script_ || !(is(next, "-+&/") || is_alphanumeric(next)));
                })};
    }
    Found outside_tags(Place at) const {
        if (is(at, "-+")) {
            const Found found = is_digit(at + 1) ? number(at + 1, kSigned) : Found();
            return found.kind == kVersion ? Found{kBlank, at + 1} : found;
        }
        if (byte(at) == '&') return entity(at + 1);
        if (is(at, "/~") || (byte(at) == '.' && is(at + 1, "./")))
            return file(at + (byte(at) == '/'));
        if (!is_alphanumeric(at)) return {};
        if (const Found found = address(at, false)) return found;
        if (const Found found = is_digit(at) ? number(at, kUnsigned) : Found();
            found && found.kind != kUnsigned)
            return found;
        return from_word(at);
    }

    /// Scans a run of letters and digits.
    Found word(Place from) const {
        TokenKind kind = kAsciiWord;
        const Place end = skip(from, [&](Place at) {
            if (is_latin(at)) return true;
            if (!is_alphanumeric(at) && !is_mark(at)) return false;
            kind = std::max(kind, is_digit(at) ? kNumWord : kWord);
            return true;
        });
        return {end == digits(from) ? kUnsigned : kind, end};
    }
    Found from_word(Place at) const {
        const Found first = word(at);
        const char next = byte(first.end);
        if (first.kind == kAsciiWord && text_.substr(first.end, 3) == "://")
            return {kProtocol, first.end + 3};
        if (const Found found = first.kind == kNumWord ? email(first.end) : Found()) return found;
        const bool has_extension =
            next == '.' && first.kind != kUnsigned && begins_name(first.end + 1);
        if (first.kind != kWord && (next == '/' || has_extension))
            if (const Found found = file(first.end + 1)) return found;
        Found whole = first;
        while (first.kind != kUnsigned && byte(whole.end) == '-' &&
               is_alphanumeric(whole.end + 1)) {
            const Found part = word(whole.end + 1);
            if (part.kind == kUnsigned) break;
            whole = {std::max(whole.kind, part.kind), part.end};
        }
        if (whole.end == first.end) return first;
        return {whole.kind == kAsciiWord ? kAsciiCompound
                : whole.kind == kWord    ? kCompound
                                         : kNumCompound,
                whole.end};
    }

    Found exponent(Place at) const {
        const Place first = at + 1 + is(at + 1, "+-");
        return is(at, "eE") && is_digit(first) ? Found{kScientific, digits(first)} : Found();
    }
    Found number(Place at, TokenKind whole) const {
        Found found{whole, digits(at)};
        while (byte(found.end) == '.' && is_digit(found.end + 1))
            found = {found.kind == whole ? kDecimal : kVersion, digits(found.end + 1)};
        return found.kind != kVersion && exponent(found.end) ? exponent(found.end) : found;
    }

    Found email(Place at) const {
        const Found host = byte(at) == '@' ? address(at + 1, true) : Found();
        return host ? Found{kEmail, host.end} : Found();
    }
    /// Scans a host name, email address or URL. A host name ends with a dot and two or more letters.
    Found address(Place at, bool only_host) const {
        if (!is_plain(at) || (is_digit(at) && exponent(digits(at)))) return {};
        Found host;
        for (bool is_domain = false;; is_domain = byte(at++) == '.') {
            const Place label =
                std::exchange(at, skip(at, [&](Place next) { return is_plain(next); }));
            if (is_domain && at - label >= 2 && latin(label) == at) host = {kHost, at};
            if (!is(at, ".-_") || !is_plain(at + 1)) break;
        }
        if (const Found found = only_host ? Found() : email(at)) return found;
        if (!host) return {};
        if (byte(host.end) == ':' && is_digit(host.end + 1)) host.end = digits(host.end + 1);
        if (only_host || byte(host.end) != '/') return host;
        const Place end = skip(host.end, [&](Place next) {
            return byte(next) > ' ' && byte(next) < 0x7F && !is(next, "\"<>\\^`{|}");
        });
        return end > host.end + 1 ? Found{kUrl, end} : host;
    }

    bool begins_name(Place at) const { return is_plain(at) || byte(at) == '_'; }
    /// Scans a file path, starting at the beginning of one of its components.
    Found file(Place at) const {
        for (Found found;; ++at) {
            if (byte(at) == '.' && byte(at + 1) == '.') {
                at += 2;
                if (at == text_.size() || byte(at) == '/' || is_space(byte(at)))
                    found = {kFile, at};
            } else if (const bool has_sign = is(at, ".~"); begins_name(at += has_sign)) {
                at = skip(at, [&](Place next) {
                    return byte(next) == '-' || begins_name(next + (byte(next) == '.'));
                });
                found = {kFile, at};
            } else if (!has_sign) {
                return found;
            }
            if (byte(at) != '/') return found;
        }
    }

    Place xml_name(Place from) const {
        if (!is_latin(from) && !is(from, ":_")) return from;
        return skip(from, [&](Place at) { return is_alphanumeric(at) || is(at, ":_.-"); });
    }
    Found entity(Place at) const {
        Place end = xml_name(at);
        if (byte(at) == '#') {
            const bool is_hex = is(++at, "xX");
            end = skip(at += is_hex, [&](Place next) {
                return is_digit(next) || (is_hex && is(next, "abcdefABCDEF"));
            });
        }
        return end > at && byte(end) == ';' ? Found{kEntity, end + 1} : Found();
    }
    Found tag(Place at) {
        const std::string_view rest = text_.substr(at);
        if (rest.starts_with("<!--")) {
            const Place end = text_.find("-->", at + 4);
            return end == text_.npos ? Found() : Found{kTag, end + 3};
        }
        if (rest.starts_with("<!D") || rest.starts_with("<!d") || rest.starts_with("<?x"))
            return attributes(at + 3);
        const bool closes = byte(at + 1) == '/' && is_latin(at + 2);
        const Place first = at + 1 + closes, end = xml_name(first);
        if (end == first) return {};
        if (text_.substr(end, 2) == "/>") return {kTag, end + 2};
        if (byte(end) != '>' && !is_space(byte(end))) return {};
        const std::string_view name = text_.substr(first, end - first);
        if (equals_ignoring_case(name, "script") || equals_ignoring_case(name, "style"))
            in_script_ = !closes;
        return attributes(end);
    }
    Found attributes(Place at) const {
        for (char quote = 0; at < text_.size(); ++at) {
            const char c = text_[at];
            if (quote) {
                at += c == '\\';
                if (c == quote) quote = 0;
            } else if (c == '\'' || c == '"') {
                quote = c;
            } else if (!is_plain(at) && !is_space(c) && !is(at, "=-_#/:.&?%~")) {
                return c == '>' ? Found{kTag, at + 1} : Found();
            }
        }
        return {};
    }

    std::string_view text_;
    Place start_ = 0;
    bool in_script_ = false;  // inside <script> or <style>, where all text is blank
    std::vector<Token> tokens_;
};

}  // namespace

std::vector<Token> tokenize(std::string_view text) {
    return Tokenizer(text).all();
}

bool begins_word(std::string_view text) {
    return Tokenizer(text).is_alphanumeric(0);
}

}  // namespace aerolith::fts
