// Builds XML text: escaping, names and concatenation, by the rules of SQL/XML (ISO/IEC 9075-14).
#include <fmt/format.h>
#include <libxml/chvalid.h>

#include <charconv>

#include "common/stop_point.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

/// The character classes of names in XML 1.0, up to its fourth edition.
bool is_xml_name_character(char32_t code, bool is_first) {
    if (xmlIsBaseChar(code) || xmlIsIdeographic(code) || code == '_' || code == ':') return true;
    return !is_first && (xmlIsDigit(code) || code == '.' || code == '-' || xmlIsCombining(code) ||
                         xmlIsExtender(code));
}

}  // namespace

void escape_xml(std::string_view text, std::string& out) {
    WorkCounter work;
    for (std::size_t at = 0; at < text.size(); ++at) {
        work.add();
        const char c = text[at];
        if (c == '&' || c == '<' || c == '>' || c == '\r')
            out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : "&#x0d;";
        else
            out += c;
    }
}

void escape_xml_attribute(std::string_view text, std::string& out) {
    WorkCounter work;
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t start = at;
        const auto code = static_cast<std::uint32_t>(next_character(text, at));
        work.add(at - start);
        if (code >= 0x80)
            fmt::format_to(std::back_inserter(out), "&#x{:X};", code);
        else if (code == '\t' || code == '\n' || code == '\r')
            fmt::format_to(std::back_inserter(out), "&#{};", code);
        else if (code == '"')
            out += "&quot;";
        else
            escape_xml(text.substr(start, 1), out);
    }
}

std::string xml_name(std::string_view identifier, XmlEscaping escaping) {
    const bool is_full = escaping != XmlEscaping::kPartial;
    std::string name;
    for (std::size_t at = 0; at < identifier.size();) {
        const std::size_t start = at;
        const char32_t code = next_character(identifier, at);
        const bool is_reserved =
            (code == ':' && (start == 0 || is_full)) || identifier.substr(start, 2) == "_x" ||
            (code == '.' && escaping == XmlEscaping::kFullWithPeriods) ||
            (is_full && start == 0 && equals_ignoring_case(identifier.substr(0, 3), "xml"));
        if (is_reserved || !is_xml_name_character(code, start == 0))
            name += fmt::format("_x{:04X}_", static_cast<std::uint32_t>(code));
        else
            name += identifier.substr(start, at - start);
    }
    return name;
}

std::string identifier_of_xml_name(std::string_view name) {
    std::string identifier;
    while (!name.empty()) {
        if (!name.starts_with("_x")) {
            identifier += name.front();
            name.remove_prefix(1);
            continue;
        }
        std::uint32_t code = 0;
        const char* end = std::from_chars(name.data() + 2, name.data() + name.size(), code, 16).ptr;
        append_character(code, identifier);
        name.remove_prefix(static_cast<std::size_t>(end - name.data()) + 1);
    }
    return identifier;
}

Status check_xml_size(std::string_view text) {
    constexpr std::size_t kMaxBytes = 0x3FFFFFFF;
    if (text.size() <= kMaxBytes) return {};
    return Error(SqlState::kProgramLimitExceeded, "XML value exceeds the maximum size of 1 GB");
}

std::string_view XmlConcatenation::add(std::string_view value) {
    const Result<XmlDeclaration> read = read_xml_declaration(value);
    const XmlDeclaration next = read.ok() ? *read : XmlDeclaration();
    if (std::exchange(is_empty_, false)) {
        version_ = next.version;
        standalone_ = next.standalone;
    }
    if (next.version != version_) version_ = {};
    if (standalone_ && next.standalone)
        standalone_ = *standalone_ && *next.standalone;
    else
        standalone_.reset();
    return value.substr(next.size);
}

}  // namespace aerolith
