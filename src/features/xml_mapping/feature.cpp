#include "session/feature.h"

namespace aerolith {

std::span<const FunctionSpec> xml_mapping_calls();

Feature xml_mapping_feature() {
    return {.functions = {xml_mapping_calls()}};
}

}  // namespace aerolith
