#include "grammar.h"

#include <fmt/format.h>

#include <fstream>

#include "harness/cluster_queries.h"

namespace aerolith::testing {
namespace {

// These limits end recursive rules, and backtracking that cannot succeed.
constexpr int kMaxDepth = 12, kMaxPicks = 2000, kMaxAttempts = 4;

/// Returns the position of the first `wanted` that is not inside braces, or npos.
std::size_t find_outside_braces(std::string_view text, char wanted, std::size_t from) {
    for (int depth = 0; from < text.size(); ++from) {
        if (depth == 0 && text[from] == wanted) return from;
        depth += (text[from] == '{') - (text[from] == '}');
    }
    return std::string_view::npos;
}

/// Splits "|a|b" into "a" and "b".
std::vector<std::string_view> split_options(std::string_view body) {
    std::vector<std::string_view> options;
    for (std::size_t bar = 0; bar != std::string_view::npos;) {
        const std::size_t start = bar + 1;
        bar = find_outside_braces(body, '|', start);
        options.push_back(body.substr(start, bar - start));
    }
    return options;
}

Grammar::Alternative parse_alternative(const std::string& text) {
    const std::size_t digits = text.find_first_not_of("0123456789");
    if (digits == 0 || digits == std::string::npos || text.compare(digits, 2, "* ") != 0)
        return {1, text};
    return {static_cast<unsigned>(std::stoul(text)), text.substr(digits + 2)};
}

}  // namespace

Grammar::Grammar(const std::string& path) {
    static const std::map<std::string, Kind> kKinds{
        {"rule", Kind::kRule}, {"query", Kind::kQuery}, {"session_query", Kind::kSessionQuery}};
    std::ifstream file(path);
    expect(file.is_open(), "cannot read " + path);
    Rule* current = nullptr;
    int number = 0;
    for (std::string line; std::getline(file, line);) {
        const std::string malformed = fmt::format("{}:{}: malformed line", path, ++number);
        const std::size_t indent = line.find_first_not_of(' ');
        if (indent == std::string::npos || line[indent] == '#') continue;
        if (indent == 0) {
            const std::size_t space = line.find(' ');
            const auto kind = kKinds.find(line.substr(0, space));
            expect(kind != kKinds.end() && space != std::string::npos, malformed);
            const auto [entry, is_new] = rules_.emplace(line.substr(space + 1), Rule{kind->second});
            expect(is_new, malformed + ": the name is in use");
            current = &entry->second;
        } else if (indent == 2) {
            expect(current != nullptr, malformed);
            current->alternatives.push_back(parse_alternative(line.substr(indent)));
        } else {
            expect(current != nullptr && !current->alternatives.empty(), malformed);
            current->alternatives.back().text += " " + line.substr(indent);
        }
    }
}

const Grammar::Rule& Grammar::rule(std::string_view name) const {
    const auto found = rules_.find(name);
    if (found == rules_.end())
        throw std::runtime_error(fmt::format("the grammar has no rule \"{}\"", name));
    return found->second;
}

unsigned Grammar::number(std::string_view name) const {
    return static_cast<unsigned>(std::stoul(rule(name).alternatives.at(0).text));
}

std::optional<std::string> GrammarExpander::expand(std::string_view text) {
    for (int attempt = 0; attempt < kMaxAttempts; ++attempt) {
        Variables variables;
        remaining_picks_ = kMaxPicks;
        if (auto result = expand_text(text, variables)) return result;
    }
    return std::nullopt;
}

std::optional<std::string> GrammarExpander::expand_text(std::string_view text,
                                                        Variables& variables) {
    std::string result;
    for (std::size_t open; (open = text.find('{')) != std::string_view::npos;) {
        const std::size_t close = find_outside_braces(text, '}', open + 1);
        if (close == std::string_view::npos || close == open + 1)
            throw std::runtime_error(fmt::format("malformed placeholder in: {}", text));
        const auto value = expand_placeholder(text.substr(open + 1, close - open - 1), variables);
        if (!value) return std::nullopt;
        result.append(text.substr(0, open)).append(*value);
        text.remove_prefix(close + 1);
    }
    return result.append(text);
}

std::optional<std::string> GrammarExpander::expand_placeholder(std::string_view body,
                                                               Variables& variables) {
    if (body[0] == '|') return expand_text(choices_.one_of(split_options(body)), variables);
    if (body[0] == '*') return expand_loop(body.substr(1), variables);
    if (body[0] == '$') {
        const std::size_t dot = body.find('.');
        const auto found = variables.find(body.substr(1, dot - 1));
        if (found == variables.end())
            throw std::runtime_error(fmt::format("the variable {} is not bound", body));
        return found->second.at(dot == std::string_view::npos ? 0 : body.at(dot + 1) - '1');
    }
    const std::size_t equals = body.find('=');
    if (equals == std::string_view::npos) {
        const auto row = pick(body, variables);
        return row ? std::optional(row->front()) : std::nullopt;
    }
    const bool is_silent = body[equals - 1] == ':';
    const std::string_view source = body.substr(equals + 1);
    std::optional<Row> row;
    if (source.find('{') == std::string_view::npos)
        row = pick(source, variables);
    else if (const auto text = expand_text(source, variables))
        row = Row{*text};
    if (!row) return std::nullopt;
    variables[std::string(body.substr(0, equals - is_silent))] = *row;
    return is_silent ? "" : row->front();
}

std::optional<std::string> GrammarExpander::expand_loop(std::string_view body,
                                                        Variables variables) {
    const std::size_t equals = body.find('='), colon = body.find(':');
    std::string result;
    for (Row& row :
         query_rows(grammar_.rule(body.substr(equals + 1, colon - equals - 1)), variables)) {
        variables[std::string(body.substr(0, equals))] = std::move(row);
        result += expand_text(body.substr(colon + 1), variables).value_or("");
    }
    return result;
}

std::optional<GrammarExpander::Row> GrammarExpander::pick(std::string_view name,
                                                          const Variables& variables) {
    if (name == "serial") return Row{std::to_string(++serial_)};
    const Grammar::Rule& rule = grammar_.rule(name);
    if (rule.kind != Grammar::Kind::kRule) {
        const std::vector<Row> rows = query_rows(rule, variables);
        return rows.empty() ? std::nullopt : std::optional(choices_.one_of(rows));
    }
    std::vector<const Grammar::Alternative*> candidates;
    for (const auto& alternative : rule.alternatives)
        candidates.insert(candidates.end(), alternative.weight, &alternative);
    while (!candidates.empty() && depth_ < kMaxDepth && remaining_picks_-- > 0) {
        const Grammar::Alternative* chosen = choices_.one_of(candidates);
        Variables scope = variables;
        ++depth_;
        const auto text = expand_text(chosen->text, scope);
        --depth_;
        if (text) return Row{*text};
        std::erase(candidates, chosen);
    }
    return std::nullopt;
}

std::vector<GrammarExpander::Row> GrammarExpander::query_rows(const Grammar::Rule& query,
                                                              Variables variables) {
    const auto sql = expand_text(query.alternatives.at(0).text, variables);
    return sql ? lookup_(query.kind, *sql) : std::vector<Row>();
}

}  // namespace aerolith::testing
