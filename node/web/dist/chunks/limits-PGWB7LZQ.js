import{b as r,c as m,d as p,e as t,f as e}from"./chunk-6IJ246ZZ.js";import"./chunk-O6HIDFPY.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
