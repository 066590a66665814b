#include "mutator.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <regex>
#include <set>
#include <stdexcept>

namespace aerolith::testing {
namespace {

using Tokens = std::vector<std::string>;

Tokens tokenize(const std::string& sql) {
    static const std::regex kToken(
        R"(\$\w*\$|\$\d+|[eE]?'(?:[^']|'')*'|"[^"]*"|\d+\.?\d*|\w+|::|:=|[-+*/<>=~!@#%^&|?]+|\S)");
    return {std::sregex_token_iterator(sql.begin(), sql.end(), kToken), {}};
}

bool is_one_of(std::string token, const std::set<std::string>& words) {
    for (char& c : token) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return words.contains(token);
}

bool is_keyword(const std::string& token) {
    static const Tokens kList = tokenize(
        "select from where and or not as on join left right full inner group by order having limit "
        "offset insert into values update set delete create table view function alter drop add "
        "column with returning union all is in case when then else end begin declare return "
        "returns language using over partition distinct if loop for index trigger policy grant to "
        "revoke type do exists like between");
    static const std::set<std::string> kWords(kList.begin(), kList.end());
    return is_one_of(token, kWords);
}

bool is_type_name(const std::string& token) {
    static const std::set<std::string> kNames{"int",  "integer",  "bigint", "text",  "numeric",
                                              "bool", "boolean",  "date",   "jsonb", "timestamptz",
                                              "json", "interval", "float8", "bytea", "varchar"};
    return is_one_of(token, kNames);
}

/// Returns the end of the name, constant, call or parenthesized list that begins at `first`.
std::size_t end_of_operand(const Tokens& tokens, std::size_t first) {
    std::size_t at = first;
    if (tokens[at] != "(") {
        for (++at; at + 1 < tokens.size() && tokens[at] == ".";) at += 2;
        if (at == tokens.size() || tokens[at] != "(") return at;
    }
    for (int depth = 0; at < tokens.size();) {
        depth += (tokens[at] == "(") - (tokens[at] == ")");
        ++at;
        if (depth == 0) break;
    }
    return at;
}

Tokens slice(const Tokens& tokens, std::size_t first, std::size_t end) {
    return {tokens.begin() + static_cast<std::ptrdiff_t>(first),
            tokens.begin() + static_cast<std::ptrdiff_t>(end)};
}

void replace(Tokens& tokens, std::size_t first, std::size_t end, const Tokens& with) {
    const auto at = tokens.erase(tokens.begin() + static_cast<std::ptrdiff_t>(first),
                                 tokens.begin() + static_cast<std::ptrdiff_t>(end));
    tokens.insert(at, with.begin(), with.end());
}

}  // namespace

Shapes read_shapes(const std::string& path) {
    std::ifstream file(path);
    if (!file) throw std::runtime_error("cannot read " + path);
    Shapes shapes;
    std::string list;
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with('['))
            list = line.substr(1, line.size() - 2);
        else if (!line.empty() && !line.starts_with('#'))
            shapes[list].push_back(line);
    }
    return shapes;
}

std::string Mutator::shape(const std::string& list, const std::string& statement) {
    return fill_shape(choices_.one_of(shapes_.at(list)), [&](char part) {
        return part == 't'   ? table_
               : part == 'c' ? choices_.one_of(columns_)
               : part == 'y' ? shape("type")
               : part == 'e' ? shape("expression")
                             : statement;
    });
}

void Mutator::choose_table(const Tokens& tokens) {
    Tokens named;
    for (const std::string& token : tokens)
        if (tables_.contains(token)) named.push_back(token);
    if (tables_.empty()) {
        table_ = "pg_am";
        columns_ = {"oid", "amname"};
        return;
    }
    table_ = named.empty() ? choices_.one_of(tables_).first : choices_.one_of(named);
    columns_ = tables_.at(table_);
}

/// Continues the statement with the rest of another one, from a keyword that both have.
void Mutator::splice(Tokens& tokens) {
    const Tokens other = tokenize(choices_.one_of(donors_));
    std::vector<std::pair<std::size_t, std::size_t>> joints;
    for (std::size_t here = 1; here < tokens.size(); ++here) {
        if (!is_keyword(tokens[here])) continue;
        for (std::size_t there = 0; there < other.size(); ++there)
            if (tokens[here] == other[there]) joints.emplace_back(here, there);
    }
    if (joints.empty()) return;
    const auto [here, there] = choices_.one_of(joints);
    replace(tokens, here, choices_.happens(60) ? tokens.size() : here,
            slice(other, there, other.size()));
}

void Mutator::change(Tokens& tokens) {
    std::vector<std::size_t> operands, ends{tokens.size(), tokens.size()};
    for (std::size_t i = 1; i < tokens.size(); ++i) {
        const auto lead = static_cast<unsigned char>(tokens[i][0]);
        const bool is_word = std::isalnum(lead) && !is_keyword(tokens[i]);
        if ((is_word || lead == '(' || lead == '\'') && tokens[i - 1] != ".") operands.push_back(i);
        if (lead == ')' || lead == ';') ends.push_back(i);
    }
    if (operands.empty()) return;
    const std::size_t first = choices_.one_of(operands), end = end_of_operand(tokens, first);
    const std::uint32_t kind = choices_.below(100);
    if (is_type_name(tokens[first])) {
        tokens[first] = choices_.happens(80) ? shape("type") : table_;
    } else if (tables_.contains(tokens[first]) && kind < 80) {
        const bool is_source = is_one_of(tokens[first - 1], {"from", "join", "using"});
        tokens[first] = is_source ? shape("relation") : choices_.one_of(tables_).first;
    } else if (kind < 55) {
        replace(tokens, first, end, {shape("expression")});
    } else if (kind < 68) {
        const Tokens other = tokenize(choices_.one_of(donors_));
        if (other.empty()) return;
        const std::size_t at = choices_.below(static_cast<std::uint32_t>(other.size()));
        replace(tokens, first, end, slice(other, at, end_of_operand(other, at)));
    } else if (kind < 74) {
        replace(tokens, first - (tokens[first - 1] == ","), end, {});
    } else if (kind < 80) {
        Tokens repeated = slice(tokens, first, end);
        repeated.emplace_back(",");
        replace(tokens, first, first, repeated);
    } else if (kind < 90) {
        const std::size_t at = choices_.one_of(ends);
        replace(tokens, at, at, {shape("clause")});
    } else {
        splice(tokens);
    }
}

std::string Mutator::mutate(const std::string& sql) {
    Tokens tokens = tokenize(sql);
    if (tokens.empty()) return sql;
    choose_table(tokens);
    const bool is_query =
        is_one_of(tokens[0], {"select", "with", "values", "insert", "update", "delete", "merge"});
    const bool is_wrapped = choices_.happens(40);
    constexpr int kChanges[] = {1, 1, 1, 2, 3};
    for (int left = choices_.one_of(kChanges) - is_wrapped; left > 0; --left) change(tokens);
    const std::string changed = fmt::to_string(fmt::join(tokens, " "));
    if (!is_wrapped) return changed;
    return shape(is_query && choices_.happens(85) ? "query_context" : "statement_context", changed);
}

}  // namespace aerolith::testing
