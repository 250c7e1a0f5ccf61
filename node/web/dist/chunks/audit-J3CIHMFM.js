import{a as r,b as m}from"./chunk-YB6WGY4D.js";import"./chunk-ZKBZEMCO.js";import"./chunk-LIDHP6M5.js";import"./chunk-YAHTUMYM.js";import"./chunk-G7ACLYXM.js";export{m as Audit,r as search};
