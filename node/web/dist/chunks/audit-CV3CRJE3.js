import{a as r,b as m}from"./chunk-O626M7P5.js";import"./chunk-OU4HOVT7.js";import"./chunk-ZP22RLT7.js";import"./chunk-LEC66M45.js";import"./chunk-4Y66NSNK.js";export{m as Audit,r as search};
