#pragma once

// Precompiled for test programs.
#include <fstream>
#include <future>
#include <random>
#include <sstream>

#include "pch/standard.h"
