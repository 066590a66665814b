#include "types/full_text/tsquery.h"

#include "common/stack_depth.h"
#include "common/stop_point.h"
#include "types/full_text/lexeme_text.h"

namespace aerolith::fts {
namespace {

constexpr int kMaxParentheses = 500;
constexpr char kWireLexeme = 1, kWireOperator = 2;
constexpr Op kLoosestFirst[] = {Op::kOr, Op::kAnd, Op::kPhrase, Op::kNot, Op::kLexeme};

void add_operator(Op op, int distance, std::vector<QueryNode>& nodes) {
    nodes.push_back({.op = op, .distance = op == Op::kPhrase ? distance : 0});
    QueryNode& node = nodes.back();
    node.size += node.right().size + (op == Op::kNot ? 0 : node.left().size);
    node.depth += std::max(node.right().depth, op == Op::kNot ? 0 : node.left().depth);
}

struct QueryParser {
    Result<TsQuery> chain(const Op* op = kLoosestFirst) {
        if (*op == Op::kNot) return negated();
        TsQuery query = TRY(chain(op + 1));
        while (in.skip_spaces() && in.take("|&<"[op - kLoosestFirst])) {
            const int apart = *op == Op::kPhrase ? TRY(distance()) : 0;
            query.join(*op, TRY(chain(op + 1)), apart);
        }
        return query;
    }
    Result<int> distance() {
        const std::optional<int> apart = in.take('-') ? 1 : in.number();
        if (apart > kMaxPhraseDistance) return invalid_distance();
        if (!apart || !in.take('>') || in.rest.empty()) return in.failure();
        return *apart;
    }
    Result<TsQuery> negated() {
        int negations = 0;
        while (in.skip_spaces() && in.take('!')) ++negations;
        if (in.rest.empty()) return in.failure("no operand");
        TsQuery query = TRY(in.take('(') ? in_parentheses() : lexeme());
        while (negations-- > 0) query.negate();
        return query;
    }
    Result<TsQuery> in_parentheses() {
        if (++open > kMaxParentheses) return stack_depth_exceeded();
        TsQuery query = TRY(chain());
        if (!in.take(')')) return in.failure();
        --open;
        return query;
    }
    Result<TsQuery> lexeme() {
        if (in.take(':')) return in.failure();
        QueryNode node{.text = TRY(in.lexeme("!&|()<"))};
        for (bool goes_on = in.take(':'); goes_on;) {
            if (const std::optional<int> weight = in.weight())
                node.weights |= static_cast<std::uint8_t>(1 << *weight);
            else
                node.is_prefix |= goes_on = in.take('*');
        }
        return operand ? operand(std::move(node)) : TsQuery{{std::move(node)}};
    }

    TextReader in;
    const TsQuery::Operand& operand;
    int open = 0;
};

/// Prints `node`, in parentheses if its precedence is lower than that of `*least`.
void print_query(const QueryNode& node, const Op* least, std::string& out) {
    const Op* own = std::ranges::find(kLoosestFirst, node.op);
    if (own < least) out += "( ";
    if (node.op == Op::kLexeme) {
        print_lexeme(node.text, out);
        if (node.weights || node.is_prefix) out += node.is_prefix ? ":*" : ":";
        for (int weight = 3; node.weights && weight >= 0; --weight)
            if (node.takes(weight)) out += "DCBA"[weight];
    } else if (node.op == Op::kNot) {
        print_query(node.right(), own, out += '!');
    } else {
        print_query(node.left(), own, out);
        if (node.op == Op::kPhrase)
            out += node.distance == 1 ? " <-> " : fmt::format(" <{}> ", node.distance);
        else
            out += node.op == Op::kAnd ? " & " : " | ";
        print_query(node.right(), own + (node.op == Op::kPhrase), out);
    }
    if (own < least) out += " )";
}

void append_query_key(const QueryNode& node, std::string& out) {
    out += static_cast<char>(~static_cast<int>(node.op));
    if (node.op == Op::kLexeme) {
        append_signed_key(lexeme_checksum(node.text), out);
        return append_escaped_key(node.text, out);
    }
    append_query_key(node.right(), out);
    if (node.op != Op::kNot) append_query_key(node.left(), out);
    append_signed_key(~node.distance, out);
}

Result<QueryNode> read_query_node(WireReader& in) {
    const char kind = TRY(in.number<char>());
    const auto code = TRY(in.number<std::uint8_t>());
    if (kind == kWireLexeme && code <= 15) {
        const bool is_prefix = TRY(in.number<char>());
        return QueryNode{Op::kLexeme, std::string(TRY(in.lexeme())), code, is_prefix};
    }
    QueryNode node{static_cast<Op>(code)};
    if (kind != kWireOperator || node.op < Op::kNot || node.op > Op::kPhrase)
        return invalid_binary();
    if (node.op == Op::kPhrase) node.distance = TRY(in.number<std::uint16_t>());
    return node;
}

}  // namespace

/// PostgreSQL's legacy CRC-32, which uses the standard table but shifts in the opposite direction.
std::int32_t lexeme_checksum(std::string_view text) {
    std::uint32_t sum = UINT32_MAX;
    for (unsigned char byte : text) {
        std::uint32_t entry = sum >> 24 ^ byte;
        for (int bit = 0; bit < 8; ++bit) entry = entry >> 1 ^ (entry & 1 ? 0xEDB88320 : 0);
        sum = entry ^ sum << 8;
    }
    return static_cast<std::int32_t>(sum);
}

Error invalid_distance() {
    return error(
        SqlState::kInvalidParameterValue,
        "distance in phrase operator must be an integer value between zero and {} inclusive",
        kMaxPhraseDistance);
}

Result<TsQuery> TsQuery::parse(std::string_view text, const Operand& operand) {
    QueryParser parser{{"tsquery", text}, operand};
    if (!parser.in.skip_spaces()) return TsQuery();
    TsQuery query = TRY(parser.chain());
    if (parser.in.skip_spaces()) return parser.in.failure();
    return query;
}

Result<TsQuery> TsQuery::decode(std::string_view bytes) {
    WireReader in{bytes};
    std::vector<QueryNode> read;
    for (auto left = TRY(in.number<std::uint32_t>()); left > 0; --left)
        read.push_back(TRY(read_query_node(in)));
    TsQuery query;
    int trees = 0;
    for (auto node = read.rbegin(); node != read.rend(); ++node) {
        trees += node->op == Op::kLexeme ? 1 : node->op == Op::kNot ? 0 : -1;
        if (trees < 1) return invalid_binary();
        if (node->op == Op::kLexeme)
            query.nodes.push_back(std::move(*node));
        else
            add_operator(node->op, node->distance, query.nodes);
    }
    if (trees > 1 || !in.rest.empty()) return invalid_binary();
    return query;
}

Status TsQuery::encode(std::string& out) const {
    append_big(out, static_cast<std::uint32_t>(nodes.size()));
    for (auto node = nodes.rbegin(); node != nodes.rend(); ++node) {
        if (node->depth > kMaxQueryLevels) return stack_depth_exceeded();
        if (node->distance > kMaxPhraseDistance) return invalid_distance();
        if (node->text.size() > kMaxLexemeBytes)
            return error(SqlState::kProgramLimitExceeded, "word is too long in tsquery: \"{}\"",
                         node->text);
        if (node->op == Op::kLexeme)
            out.append({kWireLexeme, static_cast<char>(node->weights), node->is_prefix})
                .append(node->text) += '\0';
        else
            out.append({kWireOperator, static_cast<char>(node->op)});
        if (node->op == Op::kPhrase) append_big(out, static_cast<std::uint16_t>(node->distance));
    }
    return {};
}

void TsQuery::print(std::string& out) const {
    if (!nodes.empty()) print_query(nodes.back(), kLoosestFirst, out);
}

void TsQuery::encode_key(std::string& out) const {
    std::size_t bytes = 0;
    for (const QueryNode& node : nodes) bytes += node.text.size() + (node.op == Op::kLexeme);
    append_big(out, static_cast<std::uint32_t>(nodes.size()));
    append_big(out, static_cast<std::uint32_t>(bytes));
    if (!nodes.empty()) append_query_key(nodes.back(), out);
}

void TsQuery::join(Op op, TsQuery right, int distance) {
    stop_point();
    const bool has_left = !nodes.empty(), has_right = !right.nodes.empty();
    const int between = std::min(gap_after + distance + right.gap_before, kMaxPhraseDistance);
    if (op == Op::kPhrase) {
        if (!has_left) gap_before = between;
        gap_after = has_right ? right.gap_after : between;
    } else if (has_left ? has_right : !has_right && gap_before != right.gap_before) {
        gap_before = gap_after = 0;
    } else if (has_right) {
        gap_before = right.gap_before;
        gap_after = right.gap_after;
    }
    std::ranges::move(right.nodes, std::back_inserter(nodes));
    if (has_left && has_right) add_operator(op, between, nodes);
}

void TsQuery::negate() {
    if (!nodes.empty()) add_operator(Op::kNot, 0, nodes);
}

std::vector<const QueryNode*> TsQuery::lexemes() const {
    std::map<std::string_view, const QueryNode*> by_text;
    for (const QueryNode& node : nodes)
        if (node.op == Op::kLexeme) by_text[node.text] = &node;
    std::vector<const QueryNode*> all;
    all.reserve(by_text.size());
    for (auto [text, node] : by_text) all.push_back(node);
    return all;
}

}  // namespace aerolith::fts
