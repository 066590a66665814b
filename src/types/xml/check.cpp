#include <fmt/format.h>
#include <libxml/SAX2.h>
#include <libxml/hash.h>
#include <libxml/parser.h>
#include <libxml/parserInternals.h>

#include <memory>

#include "common/deferred_stop.h"
#include "common/unmetered.h"
#include "types/text/unicode_text.h"
#include "types/xml/tree.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

// libxml2 takes time that is quadratic in each of these between two callbacks.
constexpr int kMaxXmlAttributes = 10'000, kMaxXmlNamespaces = 1'000,
              kMaxDeclaredXmlAttributes = 1'000, kMaxMarkupEntityBytes = 16 * 1024;

/// Checks well-formedness with libxml2's streaming parser. The statement can be canceled between reads. Without a
/// `use`, it builds no tree, so memory use does not grow with the input.
class XmlChecker {
  public:
    explicit XmlChecker(std::string_view text, std::optional<XmlTreeUse> use = {})
        : text_(text), is_strict_(use == XmlTreeUse::kXPath) {
        initialize_libxml();
        xmlSAXHandler events{};
        xmlSAXVersion(&events, 2);
        if (!use) {
            events.startElementNs = nullptr;
            events.endElementNs = nullptr;
            events.reference = nullptr;
            events.characters = nullptr;
            events.ignorableWhitespace = nullptr;
            events.cdataBlock = nullptr;
            events.comment = nullptr;
            events.processingInstruction = nullptr;
        }
        events.resolveEntity = nullptr;
        events.getEntity = find_entity<xmlSAX2GetEntity>;
        events.getParameterEntity = find_entity<xmlSAX2GetParameterEntity>;
        events.serror = note_error;
        parser_.reset(xmlCreateIOParserCtxt(&events, nullptr, read_more, nullptr, this,
                                            XML_CHAR_ENCODING_UTF8));
        if (!parser_) throw std::bad_alloc();
        parser_->_private = this;
        xmlCtxtUseOptions(parser_.get(),
                          XML_PARSE_NONET | XML_PARSE_IGNORE_ENC |
                              (use == XmlTreeUse::kIndentation ? XML_PARSE_NOBLANKS : 0));
    }

    /// Returns the problems that the parser has reported. Fails with 54000 if the text exceeds a limit.
    Result<std::string> check_document() {
        xmlParseDocument(parser_.get());
        return finish();
    }
    Result<std::string> check_content() {
        start_content();
        xmlParseContent(parser_.get());
        if (problems_.empty() && *parser_->input->cur == '<')
            note(problems_, 1, "chunk is not well balanced", parser_->input);
        return finish();
    }
    XmlTree take_tree() { return XmlTree(std::exchange(parser_->myDoc, nullptr)); }
    const std::string& warnings() const { return warnings_; }

  private:
    struct Release {
        void operator()(xmlParserCtxt* parser) const {
            xmlFreeDoc(parser->myDoc);
            xmlFreeParserCtxt(parser);
        }
    };

    /// Initializes the parser state that parsing the start of a document would normally set.
    void start_content() {
        const auto word = [&](const char* text) {
            return xmlDictLookup(parser_->dict, BAD_CAST text, -1);
        };
        parser_->instate = XML_PARSER_CONTENT;
        parser_->sax2 = 1;
        parser_->str_xml = word("xml");
        parser_->str_xmlns = word("xmlns");
        parser_->str_xml_ns = word("http://www.w3.org/XML/1998/namespace");
    }

    /// Returns whether the parser must get no more input.
    bool is_stopped() {
        // The parser's arrays have five entries for an attribute and two for a namespace, and grow by doubling.
        if (parser_->maxatts > 2 * 5 * kMaxXmlAttributes)
            exceeded_ = {"An element can have at most {} attributes.", kMaxXmlAttributes};
        if (parser_->nsNr > 2 * kMaxXmlNamespaces)
            exceeded_ = {"At most {} namespace declarations can be in scope.", kMaxXmlNamespaces};
        if (xmlHashSize(parser_->attsSpecial) > kMaxDeclaredXmlAttributes)
            exceeded_ = {"A DTD can declare at most {} attributes.", kMaxDeclaredXmlAttributes};
        return exceeded_ || stop_.is_stopped();
    }
    /// The parser may read an entity's text again for each reference, without reading more input.
    template <auto find>
    static xmlEntityPtr find_entity(void* context, const xmlChar* name) {
        auto& self = *static_cast<XmlChecker*>(static_cast<xmlParserCtxtPtr>(context)->_private);
        xmlEntity* entity = find(context, name);
        if (entity && entity->length > kMaxMarkupEntityBytes &&
            (entity->etype == XML_INTERNAL_PARAMETER_ENTITY || xmlStrchr(entity->content, '<')))
            self.exceeded_ = {"An entity with markup can have at most {} bytes.",
                              kMaxMarkupEntityBytes};
        return self.is_stopped() ? nullptr : entity;
    }
    static int read_more(void* context, char* out, int size) {
        auto& self = *static_cast<XmlChecker*>(context);
        if (self.is_stopped()) return -1;
        const std::string_view piece =
            self.text_.substr(self.given_, static_cast<std::size_t>(size));
        piece.copy(out, piece.size());
        self.given_ += piece.size();
        return static_cast<int>(piece.size());
    }
    Result<std::string> finish() {
        stop_.throw_if_stopped();
        if (exceeded_)
            return Error(SqlState::kProgramLimitExceeded, "XML value is too complex")
                .detail(fmt::format(fmt::runtime(exceeded_->first), exceeded_->second));
        return std::move(problems_);
    }

    /// Namespace errors, warnings and entities that an external DTD may declare do not affect well-formedness.
    static void note_error(void* context, xmlErrorPtr error) {
        auto* parser = static_cast<xmlParserCtxtPtr>(context);
        auto& self = *static_cast<XmlChecker*>(parser->_private);
        const bool is_error = error->level >= XML_ERR_ERROR;
        // Running out of memory, or into a size limit, leaves the tree incomplete.
        const bool affects_result =
            error->domain == XML_FROM_PARSER || error->code == XML_ERR_NO_MEMORY;
        if (error->code == XML_WAR_UNDECLARED_ENTITY ||
            !(self.is_strict_ || (is_error && affects_result)))
            return;
        const Unmetered no_exceptions_through_c;
        self.note(is_error ? self.problems_ : self.warnings_, error->line,
                  error->message ? error->message : "", parser->input);
    }
    void note(std::string& report, int line, std::string_view message,
              const xmlParserInput* input) const {
        constexpr std::size_t kMaxReportBytes = 64 * 1024;
        if (report.size() > kMaxReportBytes) return;
        while (message.ends_with('\n')) message.remove_suffix(1);
        if (!report.empty()) report += '\n';
        report += fmt::format("line {}: {}\n", line, message);
        const std::size_t read =
            input->consumed + static_cast<std::size_t>(input->cur - input->base);
        show_place(std::min(read, text_.size()), report);
    }
    /// Appends the offending line, and below it a caret at position `at`.
    void show_place(std::size_t at, std::string& report) const {
        constexpr std::size_t kWidth = 80;
        std::size_t start = at;
        while (start > 0 && at - start < kWidth && text_[start - 1] != '\n') --start;
        std::string_view line = text_.substr(start, kWidth);
        line = line.substr(0, line.find('\n'));
        report += line;
        report += '\n';
        for (char c : line.substr(0, at - start)) report += c == '\t' ? '\t' : ' ';
        report += '^';
    }

    std::string_view text_;
    bool is_strict_;
    std::size_t given_ = 0;
    DeferredStop stop_;
    std::optional<std::pair<std::string_view, int>>
        exceeded_;  // the description and value of a limit
    std::string problems_, warnings_;
    std::unique_ptr<xmlParserCtxt, Release> parser_;
};

}  // namespace

bool has_document_type(std::string_view text) {
    for (;;) {
        const std::size_t start = text.find_first_not_of(" \t\r\n");
        if (start == text.npos) return false;
        text.remove_prefix(start);
        if (text.starts_with("<!DOCTYPE")) return true;
        const std::string_view end = text.starts_with("<!--") ? "-->" : "?>";
        if (!text.starts_with("<!--") && !text.starts_with("<?")) return false;
        const std::size_t found = text.find(end);
        if (found == text.npos) return false;
        text.remove_prefix(found + end.size());
    }
}

Result<XmlTree> parse_xml_tree(std::string_view text, XmlTreeUse use, std::string& warnings) {
    std::string buffer;
    text = TRY(unicode_of_text(text, buffer));
    // The declaration is skipped, because libxml2 warns about any version but 1.0.
    const XmlDeclaration declaration = TRY(read_xml_declaration(text));
    XmlChecker parser(text.substr(declaration.size), use);
    std::string problems = TRY(parser.check_document());
    XmlTree tree = parser.take_tree();
    if (!problems.empty() || !xmlDocGetRootElement(tree.get()))
        return Error(SqlState::kInvalidXmlDocument, "could not parse XML document")
            .detail(std::move(problems));
    warnings += parser.warnings();
    constexpr std::size_t kMaxGrowth = 10, kAlwaysAllowed = 10'000'000;
    TRY(check_entity_expansion(*tree, std::max(kMaxGrowth * text.size(), kAlwaysAllowed)));
    return tree;
}

Status check_xml(std::string_view text, XmlForm form) {
    std::string buffer;
    text = TRY(unicode_of_text(text, buffer));
    const XmlDeclaration declaration = TRY(read_xml_declaration(text));
    const std::string_view content = text.substr(declaration.size);
    const bool is_document = form == XmlForm::kDocument || has_document_type(content);
    if (content.empty() && !is_document) return {};
    std::string problems =
        TRY(is_document ? XmlChecker(text).check_document() : XmlChecker(content).check_content());
    if (problems.empty()) return {};
    return (form == XmlForm::kDocument
                ? Error(SqlState::kInvalidXmlDocument, "invalid XML document")
                : Error(SqlState::kInvalidXmlContent, "invalid XML content"))
        .detail(std::move(problems));
}

Result<bool> is_well_formed_xml(std::string_view text, XmlForm form) {
    Status status = check_xml(text, form);
    if (!status.ok() && status.error().state() == SqlState::kProgramLimitExceeded)
        return status.take_error();
    return status.ok();
}

}  // namespace aerolith
