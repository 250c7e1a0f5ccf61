import{b as r,c as m,d as p,e as t,f as e}from"./chunk-FPSBZ44Z.js";import"./chunk-G7ACLYXM.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
