#include <fmt/format.h>
#include <libxml/parser.h>
#include <libxml/parserInternals.h>

#include <exception>
#include <memory>

#include "common/stop_point.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

/// Checks well-formedness with libxml2's streaming parser. It builds no tree, so memory use does not grow with the
/// input, and the statement can be canceled between reads.
class XmlChecker {
  public:
    explicit XmlChecker(std::string_view text) : text_(text) {
        [[maybe_unused]] static const bool is_ready = (xmlInitParser(), true);
        xmlSAXHandler events{};
        xmlSAXVersion(&events, 2);
        events.startElementNs = nullptr;
        events.endElementNs = nullptr;
        events.reference = nullptr;
        events.characters = nullptr;
        events.ignorableWhitespace = nullptr;
        events.cdataBlock = nullptr;
        events.comment = nullptr;
        events.processingInstruction = nullptr;
        events.resolveEntity = nullptr;
        events.serror = note_error;
        parser_.reset(xmlCreateIOParserCtxt(&events, nullptr, read_more, nullptr, this,
                                            XML_CHAR_ENCODING_UTF8));
        if (!parser_) throw std::bad_alloc();
        parser_->_private = this;
        xmlCtxtUseOptions(parser_.get(), XML_PARSE_NONET | XML_PARSE_IGNORE_ENC);
    }

    std::string check_document() {
        xmlParseDocument(parser_.get());
        return finish();
    }
    std::string check_content() {
        start_content();
        xmlParseContent(parser_.get());
        if (problems_.empty() && *parser_->input->cur == '<')
            note(1, "chunk is not well balanced", parser_->input);
        return finish();
    }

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

    /// Called from C code, so an exception is saved and rethrown after libxml2 has returned.
    static int read_more(void* context, char* out, int size) {
        auto& self = *static_cast<XmlChecker*>(context);
        try {
            stop_point();
        } catch (...) {
            self.stopped_ = std::current_exception();
            return -1;
        }
        const std::string_view piece =
            self.text_.substr(self.given_, static_cast<std::size_t>(size));
        piece.copy(out, piece.size());
        self.given_ += piece.size();
        return static_cast<int>(piece.size());
    }
    std::string finish() {
        if (stopped_) std::rethrow_exception(stopped_);
        return std::move(problems_);
    }

    /// Records only parser errors. Namespace errors and warnings do not affect well-formedness.
    static void note_error(void* context, xmlErrorPtr error) {
        auto* parser = static_cast<xmlParserCtxtPtr>(context);
        if (error->level < XML_ERR_ERROR || error->domain != XML_FROM_PARSER) return;
        static_cast<XmlChecker*>(parser->_private)
            ->note(error->line, error->message, parser->input);
    }
    void note(int line, std::string_view message, const xmlParserInput* input) {
        while (message.ends_with('\n')) message.remove_suffix(1);
        if (!problems_.empty()) problems_ += '\n';
        problems_ += fmt::format("line {}: {}\n", line, message);
        const std::size_t read =
            input->consumed + static_cast<std::size_t>(input->cur - input->base);
        show_place(std::min(read, text_.size()));
    }
    /// Appends the offending line, and below it a caret at position `at`.
    void show_place(std::size_t at) {
        constexpr std::size_t kWidth = 80;
        std::size_t start = at;
        while (start > 0 && at - start < kWidth && text_[start - 1] != '\n') --start;
        const std::string_view line =
            text_.substr(start, std::min(text_.find('\n', at), start + kWidth) - start);
        problems_ += line;
        problems_ += '\n';
        for (char c : line.substr(0, at - start)) problems_ += c == '\t' ? '\t' : ' ';
        problems_ += '^';
    }

    std::string_view text_;
    std::size_t given_ = 0;
    std::exception_ptr stopped_;
    std::string problems_;
    std::unique_ptr<xmlParserCtxt, Release> parser_;
};

/// Returns true if a DOCTYPE follows any leading comments, processing instructions and whitespace.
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

}  // namespace

Status check_xml(std::string_view text, XmlForm form) {
    const XmlDeclaration declaration = TRY(read_xml_declaration(text));
    const std::string_view content = text.substr(declaration.size);
    const bool is_document = form == XmlForm::kDocument || has_document_type(content);
    if (content.empty() && !is_document) return {};
    std::string problems =
        is_document ? XmlChecker(text).check_document() : XmlChecker(content).check_content();
    if (problems.empty()) return {};
    return (form == XmlForm::kDocument
                ? Error(SqlState::kInvalidXmlDocument, "invalid XML document")
                : Error(SqlState::kInvalidXmlContent, "invalid XML content"))
        .detail(std::move(problems));
}

}  // namespace aerolith
