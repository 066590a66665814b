#include "parser/build/graphs.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/select.h"
#include "types/type_parts.h"

namespace aerolith::build {

namespace {

/// Reads the rest of a rule by characters instead of tokens. A subrule counts as one character: its opening bracket, or
/// `n` for a label.
class PatternSymbols {
  public:
    PatternSymbols(BuildContext& b, Cursor c) : b_(b) {
        for (; !c.done(); c.skip()) {
            const std::string_view raw = b.raw(c.token());
            symbols_ += c.is_rule(sql::RuleGraphLabel) ? "n" : raw;
            places_.resize(symbols_.size(), c);
        }
        places_.push_back(c);
    }

    bool done() const { return at_ == symbols_.size(); }
    bool is(char symbol) const { return !done() && symbols_[at_] == symbol; }
    bool accept(char symbol) { return is(symbol) && ++at_ > 0; }
    int location() const { return b_.place(places_[at_].token()); }
    /// Skips the next symbol, which must be a subrule, and returns a cursor over its children.
    Cursor enter() { return places_[at_++].peek(); }
    [[noreturn]] void fail() const {
        if (is('~')) refuse(not_supported("an undirected edge pattern (~)", location()));
        if (is('?'))
            refuse(not_supported("the quantifier ?", location()).hint("Write {0,1} instead."));
        if (is('/')) refuse(not_supported("a simplified path pattern (-/ /-)", location()));
        b_.syntax_error(places_[at_].token());
    }

  private:
    BuildContext& b_;
    std::string symbols_;
    std::vector<Cursor> places_;  // for each symbol, and for the end
    std::size_t at_ = 0;
};

const ast::LabelExpr* label_expression(BuildContext& b, Cursor c);

const ast::LabelExpr* label_factor(BuildContext& b, PatternSymbols& symbols) {
    b.check_stack();
    auto* label = b.make<ast::LabelExpr>(symbols.location());
    if (symbols.accept('!')) {
        label->kind = ast::LabelExpr::Kind::kNot;
        label->operands = b.one(label_factor(b, symbols));
    } else if (symbols.accept('%')) {
        label->kind = ast::LabelExpr::Kind::kWildcard;
    } else {
        if (!symbols.is('n')) symbols.fail();
        Cursor c = symbols.enter();
        if (c.accept(sql::LP)) return label_expression(b, c.enter());
        label->name = ident(b, c);
    }
    return label;
}

/// Reads operands that `connective` separates. & binds more tightly than |.
const ast::LabelExpr* label_list(BuildContext& b, PatternSymbols& symbols, char connective) {
    std::vector<const ast::LabelExpr*> operands;
    do {
        operands.push_back(connective == '|' ? label_list(b, symbols, '&')
                                             : label_factor(b, symbols));
    } while (symbols.accept(connective));
    if (operands.size() == 1) return operands[0];
    auto* list = b.make<ast::LabelExpr>(operands[0]->location);
    list->kind = connective == '|' ? ast::LabelExpr::Kind::kOr : ast::LabelExpr::Kind::kAnd;
    list->operands = b.list(operands);
    return list;
}

const ast::LabelExpr* label_expression(BuildContext& b, Cursor c) {
    PatternSymbols symbols(b, c);
    const ast::LabelExpr* labels = label_list(b, symbols, '|');
    if (!symbols.done()) symbols.fail();
    return labels;
}

void pattern_filler(BuildContext& b, Cursor c, ast::PathFactor& element) {
    if (c.is_rule(sql::RuleColId)) element.variable = ident(b, c);
    if (c.accept(sql::K_IS) || c.accept(sql::COLON))
        element.labels = label_expression(b, c.enter());
    if (c.accept(sql::K_WHERE)) element.where = expr_next(b, c);
}

void path_quantifier(BuildContext& b, PatternSymbols& symbols, ast::PathFactor& factor) {
    if (!symbols.is('*') && !symbols.is('+') && !symbols.is('{')) return;
    if (factor.kind == ast::PathFactor::Kind::kVertex) symbols.fail();
    factor.is_quantified = true;
    factor.min = symbols.is('+');
    factor.max = ast::PathFactor::kUnbounded;
    if (symbols.accept('*') || symbols.accept('+')) return;
    const int location = symbols.location();
    Cursor c = symbols.enter().skipped(sql::LBRACE);
    if (c.is(sql::INTEGER)) factor.min = static_cast<int>(integer_next(b, c));
    if (!c.accept(sql::COMMA)) factor.max = factor.min;
    if (c.is(sql::INTEGER)) factor.max = static_cast<int>(integer_next(b, c));
    if (factor.max != ast::PathFactor::kUnbounded && factor.max < factor.min)
        refuse(Error(SqlState::kSyntaxError,
                     "lower bound of a quantifier must not exceed its upper bound")
                   .at(location));
}

ast::PathPattern path_pattern(BuildContext& b, Cursor c);

void parenthesized_factor(BuildContext& b, Cursor c, ast::PathFactor& factor) {
    c.accept(sql::LP);
    if (c.is_rule(sql::RuleGraphFiller)) return pattern_filler(b, c.enter(), factor);
    const ast::PathPattern inner = path_pattern(b, c.enter());
    if (!inner.variable.empty() || inner.is_shortest)
        refuse(not_supported("a variable or selector of a subpath", inner.location));
    factor.kind = ast::PathFactor::Kind::kSubpath;
    factor.factors = inner.factors;
    if (c.accept(sql::K_WHERE)) factor.where = expr_next(b, c);
}

const ast::PathFactor* path_factor(BuildContext& b, PatternSymbols& symbols) {
    auto* factor = b.make<ast::PathFactor>(symbols.location());
    if (symbols.is('|')) refuse(not_supported("path pattern alternation (|)", factor->location));
    if (symbols.is('(')) {
        parenthesized_factor(b, symbols.enter(), *factor);
    } else {
        using Direction = ast::PathFactor::Direction;
        factor->kind = ast::PathFactor::Kind::kEdge;
        const bool points_left = symbols.accept('<');
        if (!symbols.accept('-')) symbols.fail();
        if (symbols.is('[')) {
            pattern_filler(b, symbols.enter().skipped(sql::LB).enter(), *factor);
            if (!symbols.accept('-')) symbols.fail();
        }
        if (symbols.accept('>') != points_left)
            factor->direction = points_left ? Direction::kLeft : Direction::kRight;
    }
    path_quantifier(b, symbols, *factor);
    return factor;
}

/// Applies the words before a path. `first` is the token of the first word.
void path_prefix(BuildContext& b, std::vector<std::string> words, std::uint32_t first,
                 ast::PathPattern& path) {
    const auto take = [&](std::string_view word) {
        const bool is_next = !words.empty() && words.front() == word;
        if (is_next) words.erase(words.begin());
        return is_next;
    };
    std::string written;
    for (const std::string& word : words) written += (written.empty() ? "" : " ") + word;
    if (take("REPEATABLE") && !take("ELEMENTS") && !take("ELEMENT")) b.syntax_error(first);
    path.is_shortest = take("ANY");
    const bool has_selector = path.is_shortest || take("ALL");
    if (path.is_shortest) take("SHORTEST");
    for (const char* mode : {"TRAIL", "SIMPLE", "ACYCLIC"})
        if (take(mode))
            refuse(not_supported(fmt::format("the path mode {}", mode), b.place(first))
                       .hint("Bound the path, and exclude repetitions as in WHERE count(DISTINCT "
                             "e.id) = count(e)."));
    take("WALK");
    if (!take("PATH")) take("PATHS");
    if (words.empty()) return;
    if (!has_selector && !take("SHORTEST") && !take("CHEAPEST") && !take("DIFFERENT"))
        b.syntax_error(first);
    refuse(not_supported(written + " in a graph pattern", b.place(first))
               .hint("A path can begin with ALL, ANY or ANY SHORTEST."));
}

ast::PathPattern path_pattern(BuildContext& b, Cursor c) {
    b.check_stack();
    ast::PathPattern path;
    const std::uint32_t first = c.token();
    path.location = b.place(first);
    std::vector<std::string> words;
    while (c.is_rule(sql::RuleGraphWord)) {
        const bool is_name = c.peek().is_rule();
        const std::uint32_t token = c.take_token();
        if (is_name && c.accept(sql::EQ))
            path.variable = identifier(b, token);
        else
            words.push_back(with_ascii_upper(b.raw(token)));
    }
    if (c.is(sql::EQ)) b.syntax_error(c.token());
    path_prefix(b, std::move(words), first, path);
    std::vector<const ast::PathFactor*> factors;
    for (PatternSymbols symbols(b, c); !symbols.done();) factors.push_back(path_factor(b, symbols));
    path.factors = b.list(factors);
    return path;
}

}  // namespace

ast::GraphTable* graph_table(BuildContext& b, Cursor c) {
    auto* table = b.make<ast::GraphTable>(b.place(c.token()));
    c = c.skipped(sql::GRAPH_TABLE_LA).skipped(sql::LP);
    table->graph = relation_name(b, c.enter());
    c.accept(sql::K_MATCH);
    table->paths = comma_list(b, c, path_pattern);
    if (c.accept(sql::K_WHERE)) table->where = expr_next(b, c);
    c = c.skipped(sql::K_COLUMNS).skipped(sql::LP);
    table->columns = targets(b, c);
    return table;
}

}  // namespace aerolith::build
