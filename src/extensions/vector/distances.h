#pragma once

#include <string_view>

#include "common/result.h"

// Distances between two stored values of the same type. As in pgvector, sums have single precision. Each function fails
// with 22000 if the dimensions differ.
namespace aerolith::embedding {

Result<double> l1_distance(std::string_view left, std::string_view right);
Result<double> l2_distance(std::string_view left, std::string_view right);
Result<double> l2_squared_distance(std::string_view left, std::string_view right);
Result<double> inner_product(std::string_view left, std::string_view right);
Result<double> negative_inner_product(std::string_view left, std::string_view right);
/// Returns NaN if either vector is zero.
Result<double> cosine_distance(std::string_view left, std::string_view right);
/// Returns the angle between two unit vectors, divided by pi.
Result<double> spherical_distance(std::string_view left, std::string_view right);

// These take bit strings.
Result<double> hamming_distance(std::string_view left, std::string_view right);
Result<double> jaccard_distance(std::string_view left, std::string_view right);

}  // namespace aerolith::embedding
