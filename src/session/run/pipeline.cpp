#include "session/run/pipeline.h"

namespace aerolith {

Pipeline::Pipeline(const Prepared& statement, std::vector<std::vector<Value>> parameters)
    : text_(statement.text),
      parameters_(std::move(parameters)),
      runs_{[this](std::size_t run, std::vector<Value>& values) { values = parameters_[run]; }, 0,
            parameters_.size()} {
    runs_.is_certain = true;
}

bool Pipeline::expects(const Portal& portal) const {
    return portal.statement->text == text_ &&
           std::ranges::equal(portal.parameters, parameters_[runs_.current], {}, &Value::type,
                              &Value::type);
}

}  // namespace aerolith
