#include "parser/statement_shape.h"

#include "common/clip_text.h"

namespace aerolith {

std::string StatementShape::normalize(std::string_view statement) const {
    const std::string_view shown = clip_text(statement, kShownBytes);
    std::string text;
    std::size_t at = 0, number = parameters;
    for (const Constant& constant : constants) {
        if (constant.begin >= shown.size()) break;
        text.append(shown.substr(at, constant.begin - at)).append("$" + std::to_string(++number));
        at = constant.end;
    }
    if (at < shown.size()) text.append(shown.substr(at));
    return text;
}

}  // namespace aerolith
