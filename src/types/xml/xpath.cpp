#include "types/xml/xpath.h"

#include <libxml/xpath.h>
#include <libxml/xpathInternals.h>
#include <atomic>

#include <vector>

#include "common/stop_point.h"
#include "common/unmetered.h"
#include "types/floating/floating.h"
#include "types/text/unicode_text.h"
#include "types/type_info.h"
#include "types/xml/tree.h"
#include "types/xml/xml.h"
#include "types/xml/xpath_limits.h"
#include "types/xml/xpath_watchdog.h"

namespace aerolith {
namespace {

using XPathResult = XmlOwned<xmlXPathObject, xmlXPathFreeObject>;

/// Keeps the first error that libxml2 reports on this thread, which it would otherwise print to the standard error.
class XPathErrors {
  public:
    XPathErrors() {
        xmlSetStructuredErrorFunc(this, note);
        xmlSetGenericErrorFunc(nullptr, ignore);
    }
    ~XPathErrors() {
        xmlSetStructuredErrorFunc(nullptr, nullptr);
        xmlSetGenericErrorFunc(nullptr, nullptr);
    }
    XPathErrors(const XPathErrors&) = delete;
    XPathErrors& operator=(const XPathErrors&) = delete;

    const std::string& message() const { return message_; }
    bool exceeds_limit() const { return exceeds_limit_; }

  private:
    static void note(void* context, xmlErrorPtr error) {
        const Unmetered no_exceptions_through_c;
        auto& self = *static_cast<XPathErrors*>(context);
        self.exceeds_limit_ |=
            error->code == int{XML_XPATH_EXPRESSION_OK} + int{XPATH_OP_LIMIT_EXCEEDED};
        std::string& message = self.message_;
        if (!message.empty() || !error->message) return;
        message = error->message;
        while (message.ends_with('\n')) message.pop_back();
    }
    static void ignore(void*, const char*, ...) {}

    std::string message_;
    bool exceeds_limit_ = false;
};

std::span<xmlNode* const> selected_nodes(const xmlXPathObject& result) {
    if (result.type != XPATH_NODESET || !result.nodesetval) return {};
    return {result.nodesetval->nodeTab, static_cast<std::size_t>(result.nodesetval->nodeNr)};
}

std::string take_libxml_string(xmlChar* text) {
    const std::unique_ptr<xmlChar, xmlFreeFunc> owner(text, xmlFree);
    if (!text) throw std::bad_alloc();
    return std::string(xml_text(text));
}

void free_copied_node(xmlNode* node) {
    if (node->type == XML_DOCUMENT_NODE)
        xmlFreeDoc(reinterpret_cast<xmlDoc*>(node));
    else
        xmlFreeNode(node);
}

/// Appends a node as XML content.
void append_node(xmlNode* node, std::string& out) {
    if (node->type == XML_ATTRIBUTE_NODE || node->type == XML_TEXT_NODE ||
        node->type == XML_NAMESPACE_DECL || node->type == XML_DTD_NODE)
        return escape_xml(take_libxml_string(xmlXPathCastNodeToString(node)), out);
    stop_point();
    // Unlike the node itself, its copy declares the namespaces that it inherits.
    const XmlOwned<xmlNode, free_copied_node> copy(xmlCopyNode(node, 1));
    const XmlOwned<xmlBuffer, xmlBufferFree> buffer(xmlBufferCreate());
    if (!copy || !buffer || xmlNodeDump(buffer.get(), nullptr, copy.get(), 0, 0) < 0)
        throw std::bad_alloc();
    out += xml_text(xmlBufferContent(buffer.get()));
}

}  // namespace

struct XPathDocument::State {
    XmlTree tree;
    XmlOwned<xmlXPathContext, xmlXPathFreeContext> context;
    std::vector<XmlOwned<xmlXPathCompExpr, xmlXPathFreeCompExpr>> paths;
    std::vector<bool> pairs_large_sets;  // for each path
    std::size_t nodes = 0;
    XPathResult rows;

    /// Evaluates `path` with `node`, by default the document, as the context node.
    Result<XPathResult> evaluate(Path path, xmlNode* node = nullptr) {
        const XPathErrors errors;
        const XPathWatch watch(context->opLimit);
        if (pairs_large_sets[path])
            std::atomic_ref(context->opLimit).store(kMaxPairedNodes, std::memory_order_relaxed);
        context->node = node ? node : reinterpret_cast<xmlNode*>(tree.get());
        context->opCount = 0;
        XPathResult result(xmlXPathCompiledEval(paths[path].get(), context.get()));
        if (watch.stop() && watch.stop()->is_cancelled()) return watch.stop()->error();
        if (errors.exceeds_limit()) return xpath_too_complex();
        if (result && errors.message().empty()) return result;
        return Error(SqlState::kInternalError, "could not create XPath object")
            .detail(errors.message());
    }
};

XPathDocument::XPathDocument() : state_(std::make_unique<State>()) {}
XPathDocument::~XPathDocument() = default;

Status XPathDocument::parse(std::string_view text, std::string& warnings) {
    state_->tree = TRY(parse_xml_tree(text, XmlTreeUse::kXPath, warnings));
    state_->nodes = TRY(count_sortable_nodes(*state_->tree));
    // Without these numbers, each comparison of two nodes' positions walks over their siblings.
    xmlXPathOrderDocElems(state_->tree.get());
    state_->context.reset(xmlXPathNewContext(state_->tree.get()));
    if (!state_->context) throw std::bad_alloc();
    limit_string_functions(*state_->context);
    return {};
}

Status XPathDocument::add_namespace(std::string_view prefix, std::string_view uri) {
    stop_point();
    std::string prefix_buffer, uri_buffer;
    prefix = TRY(unicode_of_text(prefix, prefix_buffer));
    uri = TRY(unicode_of_text(uri, uri_buffer));
    if (xmlXPathRegisterNs(state_->context.get(), BAD_CAST std::string(prefix).c_str(),
                           BAD_CAST std::string(uri).c_str()) == 0)
        return {};
    return error(SqlState::kInternalError,
                 "could not register XML namespace with name \"{}\" and URI \"{}\"", prefix, uri);
}

Result<XPathDocument::Path> XPathDocument::compile(std::string_view expression, SqlState state) {
    std::string buffer;
    expression = TRY(unicode_of_text(expression, buffer));
    constexpr std::size_t kMaxBytes = 1 << 20;  // the compiler cannot be interrupted
    if (expression.size() > kMaxBytes)
        return error(SqlState::kProgramLimitExceeded,
                     "XPath expression is too long (maximum {} bytes)", kMaxBytes);
    const XPathErrors errors;
    // libxml2 limits the depth of an expression only if it is compiled with a context.
    auto& path = state_->paths.emplace_back();
    path.reset(
        xmlXPathCtxtCompile(state_->context.get(), BAD_CAST std::string(expression).c_str()));
    if (!path) return Error(state, "invalid XPath expression").detail(errors.message());
    state_->pairs_large_sets.push_back(may_pair_large_node_sets(expression, state_->nodes));
    return state_->paths.size() - 1;
}

Status XPathDocument::select(Path path, ArrayBuilder& items) {
    const XPathResult result = TRY(state_->evaluate(path));
    std::string item;
    if (result->type != XPATH_NODESET) {
        if (result->type == XPATH_NUMBER)
            print_float(result->floatval, 1, item);
        else
            escape_xml(take_libxml_string(xmlXPathCastToString(result.get())), item);
        item = TRY(text_of_unicode(std::move(item)));
        items.add(Datum::of<std::string_view>(item));
    }
    for (xmlNode* node : selected_nodes(*result)) {
        item.clear();
        append_node(node, item);
        item = TRY(text_of_unicode(std::move(item)));
        if (items.bytes() + item.size() > kMaxArrayBytes) return array_too_large();
        items.add(Datum::of<std::string_view>(item));
    }
    return {};
}

Result<bool> XPathDocument::exists(Path path) {
    const XPathResult result = TRY(state_->evaluate(path));
    return result->type != XPATH_NODESET || !selected_nodes(*result).empty();
}

Result<std::size_t> XPathDocument::select_rows(Path path) {
    state_->rows = TRY(state_->evaluate(path));
    return selected_nodes(*state_->rows).size();
}

Result<std::optional<std::string>> XPathDocument::column_text(Path path, std::size_t row,
                                                              Oid type) {
    const XPathResult result = TRY(state_->evaluate(path, selected_nodes(*state_->rows)[row]));
    const std::span<xmlNode* const> nodes = selected_nodes(*result);
    if (result->type == XPATH_NODESET && nodes.empty()) return std::optional<std::string>();
    std::string text;
    if (type == kXmlType && nodes.empty()) {
        escape_xml(take_libxml_string(xmlXPathCastToString(result.get())), text);
    } else if (type == kXmlType) {
        for (xmlNode* node : nodes) {
            append_node(node, text);
            TRY(check_xml_size(text));
        }
    } else if (nodes.size() > 1) {
        return Error(SqlState::kCardinalityViolation,
                     "more than one value returned by column XPath expression");
    } else if (result->type == XPATH_BOOLEAN && type_info(type).category == 'N') {
        text = result->boolval ? "1" : "0";
    } else {
        text = take_libxml_string(xmlXPathCastToString(result.get()));
    }
    text = TRY(text_of_unicode(std::move(text)));
    return std::optional(std::move(text));
}

}  // namespace aerolith
