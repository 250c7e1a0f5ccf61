import{b as r,c as m,d as p,e as t,f as e}from"./chunk-I4G6PNRP.js";import"./chunk-P5RZ75TT.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
