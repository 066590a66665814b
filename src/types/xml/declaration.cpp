#include "types/type_parts.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

constexpr std::string_view kDefaultVersion = "1.0";

class DeclarationReader {
  public:
    explicit DeclarationReader(std::string_view text) : text_(text) {}

    Result<XmlDeclaration> read() {
        XmlDeclaration found;
        constexpr std::string_view kStart = "<?xml";
        // Similar prefixes, such as <?xml-stylesheet ...?>, are processing instructions that belong to the content.
        if (!text_.starts_with(kStart) || text_.size() == kStart.size() ||
            !is_space(text_[kStart.size()]))
            return found;
        at_ = kStart.size();
        skip_spaces();
        if (!take("version")) return invalid("Malformed declaration: missing version.");
        found.version = TRY(value("Malformed declaration: missing version."));
        if (TRY(attribute("encoding")))
            found.encoding = TRY(value("Missing encoding in text declaration."));
        if (TRY(attribute("standalone"))) {
            constexpr std::string_view kAnswers = "standalone accepts only 'yes' or 'no'.";
            const std::string_view answer = TRY(value(kAnswers));
            if (answer != "yes" && answer != "no") return invalid(kAnswers);
            found.standalone = answer == "yes";
        }
        skip_spaces();
        if (!take("?>")) return invalid("Parsing XML declaration: '?>' expected.");
        found.size = at_;
        return found;
    }

  private:
    static Error invalid(std::string_view detail) {
        return Error(SqlState::kInvalidXmlContent, "invalid XML content: invalid XML declaration")
            .detail(std::string(detail));
    }
    void skip_spaces() {
        while (at_ < text_.size() && is_space(text_[at_])) ++at_;
    }
    bool take(std::string_view word) {
        if (!text_.substr(at_).starts_with(word)) return false;
        at_ += word.size();
        return true;
    }
    Result<bool> attribute(std::string_view name) {
        skip_spaces();
        const bool is_apart = is_space(text_[at_ - 1]);
        if (!take(name)) return false;
        if (!is_apart) return invalid("Space required.");
        return true;
    }
    Result<std::string_view> value(std::string_view otherwise) {
        skip_spaces();
        if (!take("=")) return invalid(otherwise);
        skip_spaces();
        if (at_ == text_.size() || (text_[at_] != '"' && text_[at_] != '\''))
            return invalid(otherwise);
        const std::size_t start = at_ + 1, end = text_.find(text_[at_], start);
        if (end == text_.npos) return invalid(otherwise);
        at_ = end + 1;
        return text_.substr(start, end - start);
    }

    std::string_view text_;
    std::size_t at_ = 0;
};

}  // namespace

Result<XmlDeclaration> read_xml_declaration(std::string_view text) {
    return DeclarationReader(text).read();
}

bool print_xml_declaration(std::string_view version, std::optional<bool> standalone,
                           std::string& out) {
    if (version.empty()) version = kDefaultVersion;
    if (version == kDefaultVersion && !standalone) return false;
    out.append("<?xml version=\"").append(version) += '"';
    if (standalone) out.append(" standalone=\"").append(*standalone ? "yes" : "no") += '"';
    out += "?>";
    return true;
}

void print_xml(std::string_view value, std::string& out) {
    const Result<XmlDeclaration> read = read_xml_declaration(value);
    const XmlDeclaration declaration = read.ok() ? *read : XmlDeclaration();
    value.remove_prefix(declaration.size);
    if (!print_xml_declaration(declaration.version, declaration.standalone, out) &&
        value.starts_with('\n'))
        value.remove_prefix(1);
    out += value;
}

}  // namespace aerolith
