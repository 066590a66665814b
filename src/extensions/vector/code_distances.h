#pragma once

#include <string_view>

// The implementations of VectorDistance::measure. Unlike the SQL functions, they may round differently on each CPU.
namespace aerolith::embedding {

/// A dense code is an array of floats, and a bit code an array of bytes. Zeros pad both to a multiple of these sizes.
inline constexpr std::size_t kDenseCodeBlock = 64, kBitCodeBlock = 8;

float dense_l1(std::string_view a, std::string_view b);
float dense_l2_squared(std::string_view a, std::string_view b);
float dense_negative_product(std::string_view a, std::string_view b);

// A sparse code is an array of pairs of a u32 index and a float, by ascending index.
float sparse_l1(std::string_view a, std::string_view b);
float sparse_l2_squared(std::string_view a, std::string_view b);
float sparse_negative_product(std::string_view a, std::string_view b);

float bits_hamming(std::string_view a, std::string_view b);
float bits_jaccard(std::string_view a, std::string_view b);

}  // namespace aerolith::embedding
