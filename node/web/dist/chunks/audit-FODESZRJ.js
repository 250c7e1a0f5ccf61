import{a as r,b as m}from"./chunk-ZL2PVOWB.js";import"./chunk-ZXN5H3ES.js";import"./chunk-5ASUBQBR.js";import"./chunk-7BABNCEU.js";import"./chunk-5544GGZ3.js";export{m as Audit,r as search};
