import{b as r,c as m,d as p,e as t,f as e}from"./chunk-5IMNXZWG.js";import"./chunk-7WGUTGJW.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
