#!/usr/bin/env node
import '../dist/apps/orrery/bin/orrery.js';
