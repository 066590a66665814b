#include "types/xml/xpath_limits.h"

#include <libxml/pattern.h>
#include <libxml/xpathInternals.h>

#include <algorithm>
#include <atomic>

#include "common/stop_point.h"
#include "types/xml/tree.h"

namespace aerolith {
namespace {

constexpr double kMaxQuadraticSteps = 2e9;
/// An allocation of libxml2 cannot be refused, so the strings that an evaluation holds at once have a fixed limit.
constexpr double kMaxHeldStringBytes = 64 << 20;

/// libxml2 finds the position of a node that is not an element by walking back to the previous element.
struct SortingCost {
    void add(const xmlNode* first) {
        double run = 0;
        for (const xmlNode* node = first; node; node = node->next, ++nodes) {
            work.add();
            run = node->type == XML_ELEMENT_NODE ? 0 : run + 1;
            steps += run;
            if (node->type != XML_ELEMENT_NODE) continue;
            add(reinterpret_cast<const xmlNode*>(node->properties));
            add(node->children);
        }
    }

    std::size_t nodes = 0;
    double steps = 0;
    WorkCounter work;
};

/// Returns the expression without whitespace, and with each string literal reduced to one quote.
std::string xpath_outline(std::string_view expression) {
    std::string outline;
    for (std::size_t at = 0; at < expression.size(); ++at) {
        const char c = expression[at];
        const bool is_quote = c == '"' || c == '\'';
        if (is_quote) at = std::min(expression.find(c, at + 1), expression.size());
        if (c > ' ' || c < 0) outline += is_quote ? '"' : c;
    }
    return outline;
}

/// Returns whether libxml2 evaluates the expression as a pattern, in one pass over the document.
bool is_streamed_xpath(std::string_view expression) {
    if (LIBXML_VERSION >= 21100 || expression.find_first_of("[(@:") != expression.npos)
        return false;
    const XmlOwned<xmlPattern, xmlFreePattern> pattern(xmlPatterncompile(
        BAD_CAST std::string(expression).c_str(), nullptr, XML_PATTERN_XPATH, nullptr));
    return pattern && xmlPatternStreamable(pattern.get()) == 1;
}

/// Returns whether the `//` that follows `before` starts from one node: the root, the outermost element or the context.
bool descends_from_one_node(std::string_view before) {
    const std::string_view path = before.substr(before.find_last_of("([,=<>") + 1);
    return path.empty() || path == "." ||
           (path[0] == '/' && path.find_first_of("/)]", 1) == path.npos &&
            path.find("::") == path.npos);
}

double string_bytes(const xmlXPathObject* value) {
    return value && value->type == XPATH_STRING ? xml_text(value->stringval).size() : 0;
}

/// Returns the size of the strings on the evaluation stack, which include the arguments of enclosing calls.
double held_string_bytes(const xmlXPathParserContext& parser) {
    double bytes = 0;
    for (int at = 0; at < parser.valueNr; ++at) bytes += string_bytes(parser.valueTab[at]);
    return bytes;
}

/// Another thread cancels an evaluation by lowering its operation limit.
bool exceeds_operation_limit(xmlXPathContext& context) {
    const unsigned long limit = std::atomic_ref(context.opLimit).load(std::memory_order_relaxed);
    return limit != 0 && context.opCount > limit;
}

template <xmlXPathFunction function>
void call_with_few_strings(xmlXPathParserContext* parser, int count) {
    if (held_string_bytes(*parser) > kMaxHeldStringBytes)
        return xmlXPathErr(parser, XPATH_OP_LIMIT_EXCEEDED);
    function(parser, count);
}

template <xmlXPathFunction function>
void call_with_short_strings(xmlXPathParserContext* parser, int count) {
    // The time grows with the length of the first argument times that of the others, or for concat() with their number.
    double first = 0, others = 0, held = held_string_bytes(*parser);
    for (int at = 0; at < count && count <= parser->valueNr; ++at) {
        xmlXPathObject*& argument = parser->valueTab[parser->valueNr - count + at];
        held -= string_bytes(argument);
        argument = xmlXPathConvertString(argument);
        parser->value = parser->valueTab[parser->valueNr - 1];
        if (!argument) return xmlXPathErr(parser, XPATH_MEMORY_ERROR);
        const double bytes = string_bytes(argument);
        (at == 0 ? first : others) += bytes;
        held += bytes;
        const double steps = function == xmlXPathConcatFunction ? others * count : first * others;
        if (steps > kMaxQuadraticSteps || held > kMaxHeldStringBytes ||
            exceeds_operation_limit(*parser->context))
            return xmlXPathErr(parser, XPATH_OP_LIMIT_EXCEEDED);
    }
    function(parser, count);
}

xmlXPathFunction find_limited_function(void*, const xmlChar* name, const xmlChar* uri) {
    constexpr std::pair<std::string_view, xmlXPathFunction> kFunctions[] = {
        {"concat", call_with_short_strings<xmlXPathConcatFunction>},
        {"contains", call_with_short_strings<xmlXPathContainsFunction>},
        {"namespace-uri", call_with_few_strings<xmlXPathNamespaceURIFunction>},
        {"normalize-space", call_with_few_strings<xmlXPathNormalizeFunction>},
        {"string", call_with_few_strings<xmlXPathStringFunction>},
        {"substring", call_with_few_strings<xmlXPathSubstringFunction>},
        {"substring-after", call_with_short_strings<xmlXPathSubstringAfterFunction>},
        {"substring-before", call_with_short_strings<xmlXPathSubstringBeforeFunction>},
        {"translate", call_with_short_strings<xmlXPathTranslateFunction>}};
    for (const auto& [known, function] : kFunctions)
        if (!uri && known == xml_text(name)) return function;
    return nullptr;
}

}  // namespace

Result<std::size_t> count_sortable_nodes(const xmlDoc& document) {
    SortingCost cost;
    cost.add(document.children);
    if (cost.steps <= kMaxQuadraticSteps / 4) return cost.nodes;
    return Error(SqlState::kProgramLimitExceeded, "XML value is too complex")
        .detail("The document has too many consecutive nodes that are not elements.");
}

bool may_pair_large_node_sets(std::string_view expression, std::size_t nodes) {
    // Namespace nodes are not part of the tree: each element has its own copies.
    if (nodes <= kMaxPairedNodes && expression.find("namespace") == expression.npos) return false;
    const std::string outline = xpath_outline(expression);
    const auto has = [&](std::string_view token) { return outline.find(token) != outline.npos; };
    if (nodes <= kMaxPairedNodes && !has("namespace::")) return false;
    if (is_streamed_xpath(expression)) return false;
    for (const std::string_view token :
         {"|", "following", "preceding", "descendant", "namespace::", "id("})
        if (has(token) && (!std::isalpha(token.back()) || has("::"))) return true;
    for (std::size_t at = 0; at + 1 < outline.size(); ++at) {
        const char c = outline[at], next = outline[at + 1];
        if (c == '/' && next == '/' &&
            !descends_from_one_node(std::string_view(outline).substr(0, at)))
            return true;
        const bool compares = (c == '=' || c == '<' || c == '>') && next != '=';
        if (compares && next != '"' && next != '-' && !std::isdigit(next & 0xFF)) return true;
    }
    return false;
}

void limit_string_functions(xmlXPathContext& context) {
    xmlXPathRegisterFuncLookup(&context, find_limited_function, nullptr);
}

Error xpath_too_complex() {
    return Error(SqlState::kProgramLimitExceeded,
                 "XPath expression is too complex for a document of this size")
        .hint(
            "Split the document, search for shorter strings, or avoid unions and comparisons of "
            "two paths.");
}

}  // namespace aerolith
