#pragma once

#include <span>

#include "functions/json/path/methods.h"

namespace aerolith {

std::span<const PathMethod> path_text_methods();
std::span<const PathMethod> path_datetime_methods();

}  // namespace aerolith
