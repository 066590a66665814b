#include "extensions/support/boolean_query.h"

#include "common/stop_point.h"
#include "types/type_parts.h"

namespace aerolith {

/// Uses the shunting-yard algorithm, so deep nesting needs no stack.
Result<BooleanQuery> BooleanQuery::parse(std::string_view text, OperandReader read) {
    BooleanQuery query;
    std::string pending;
    const auto emit = [&](std::string_view operators) {
        for (; !pending.empty() && operators.find(pending.back()) != operators.npos;
             pending.pop_back())
            query.steps_.push_back({pending.back()});
    };
    for (bool wants_operand = true;; stop_point()) {
        text = trim_spaces(text);
        const char next = text.empty() ? '\0' : text[0];
        if (wants_operand && next != '!' && next != '(') {
            query.steps_.push_back({0, TRY(read(text))});
            wants_operand = false;
            continue;
        }
        if (!wants_operand) emit(next == '&' ? "!&" : "!&|");
        if (text.empty() && pending.empty()) return query;
        wants_operand |= next == '&' || next == '|';
        if (wants_operand)
            pending += next;
        else if (next == ')' && !pending.empty())
            pending.pop_back();
        else
            return Error(SqlState::kSyntaxError, "syntax error");
        text.remove_prefix(1);
    }
}

template <class T>
T BooleanQuery::reduce(auto of_operand, auto negate, auto combine) const {
    std::vector<T> stack;
    for (const Step& step : steps_) {
        stop_point();
        if (step.op == 0) {
            stack.push_back(of_operand(step.operand));
        } else if (step.op == '!') {
            negate(stack.back());
        } else {
            T right = std::move(stack.back());
            stack.pop_back();
            combine(step.op, stack.back(), std::move(right));
        }
    }
    return std::move(stack.back());
}

std::string BooleanQuery::text() const {
    const auto nested = [](const Step& part, bool encloses) {
        return encloses ? "( " + part.operand + " )" : part.operand;
    };
    return reduce<Step>(
               [](const std::string& operand) {
                   return Step{0, operand};
               },
               [&](Step& part) {
                   part = {'!', "!" + nested(part, part.op != 0)};
               },
               [&](char op, Step& left, const Step& right) {
                   left = {op, fmt::format("{} {} {}", nested(left, left.op == '|'), op,
                                           nested(right, right.op == '|'))};
               })
        .operand;
}

bool BooleanQuery::matches(const std::function<bool(const std::string&)>& holds) const {
    return reduce<int>(
        std::cref(holds), [](int& truth) { truth = !truth; },
        [](char op, int& left, int right) { left = op == '&' ? left && right : left || right; });
}

TermQuery BooleanQuery::terms(const std::function<TermQuery(const std::string&)>& terms_of) const {
    // Index queries are evaluated recursively.
    constexpr std::size_t kMaxSteps = 512;
    if (steps_.size() > kMaxSteps) return TermQuery::all_rows();
    return reduce<TermQuery>(
        std::cref(terms_of), [](TermQuery& query) { query = TermQuery::all_rows(); },
        [](char op, TermQuery& left, TermQuery right) {
            if (op == '&')
                left.require(std::move(right));
            else
                left.allow(std::move(right));
        });
}

}  // namespace aerolith
